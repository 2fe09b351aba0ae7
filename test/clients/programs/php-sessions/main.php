<?php
// Each writer is a process, and each write is a request that stores a new session. The contract is in test/clients/README.md.
const PHPREDIS = "5.3.7";
if (phpversion("redis") !== PHPREDIS) throw new Exception("this program needs phpredis " . PHPREDIS);

function useRecommendedSettings(): void
{
    // docs:begin
    // without a timeout, a request waits for a dead node for default_socket_timeout or longer
    session_save_path(session_save_path() . "&timeout=1&read_timeout=2");
    // before session_start(): repeat a failed read or write on a new connection
    session_set_save_handler(new class extends SessionHandler {
        public function read(string $id): string|false
        {
            return $this->retry(fn() => parent::read($id));
        }

        public function write(string $id, string $data): bool
        {
            return $this->retry(fn() => parent::write($id, $data));
        }

        public function close(): bool
        {
            try {
                return @parent::close();
            } catch (RedisException) {
                return true;
            }
        }

        private function retry(Closure $call): string|bool
        {
            for ($attempt = 1; $attempt <= 15; $attempt++) {
                try {
                    if (($result = @$call()) !== false) return $result;
                } catch (RedisException) {
                }
                usleep(20_000 * $attempt);
                $this->close();
                parent::open(session_save_path(), session_name());
            }
            return false;
        }
    });
    // docs:end
}

function say(array $line): void
{
    fwrite(STDOUT, json_encode($line) . "\n");
}

function request(string $prefix, int $number): void
{
    // PHP reports a session that it could not store only with a warning.
    set_error_handler(fn($level, $text) => error_reporting() & $level ? throw new ErrorException($text) : true);
    ini_set("session.use_cookies", "0");
    ini_set("session.save_handler", "redis");
    $query = http_build_query(["auth" => getenv("REDIS_PASSWORD"), "prefix" => $prefix]);
    session_save_path("tcp://" . getenv("REDIS_HOST") . ":" . getenv("REDIS_PORT") . "?$query");
    if (getenv("CONFIG") === "recommended") useRecommendedSettings();
    session_id((string) $number);
    session_start();
    $_SESSION["number"] = $number;
    session_write_close();
}

function loop(int $writer, int $parent): never
{
    $prefix = "c:" . getenv("RUN") . ":$writer:";
    for ($number = 1; posix_getppid() === $parent; $number++) {
        $from = microtime(true) * 1000;
        try {
            request($prefix, $number);
            $outcome = ["ack" => $prefix . $number];
        } catch (Throwable $error) {
            $outcome = ["error" => $error::class, "text" => $error->getMessage()];
            session_abort();
        }
        restore_error_handler();
        say([...$outcome, "writer" => $writer, "from" => $from, "to" => microtime(true) * 1000]);
        usleep(1000 * (int) getenv("PAUSE_MS"));
    }
    exit();
}

$parent = getmypid();
say(["ready" => true]);
for ($writer = 0; $writer < (int) getenv("WRITERS"); $writer++) {
    if (pcntl_fork() === 0) loop($writer, $parent);
}
stream_get_contents(STDIN);
