"""Each write is a task: a writer sends it, and waits until a stock Celery worker has run it. The task sets the key.

The contract is in test/clients/README.md.
"""

import json
import os
import signal
import subprocess
import sys
import threading
import time
from urllib.parse import quote

import redis
from celery import Celery

RUN_WITHIN_S = 20
PASSWORD = os.environ.get("REDIS_PASSWORD") or None
HOST, PORT = os.environ["REDIS_HOST"], int(os.environ["REDIS_PORT"])

LOGIN = f":{quote(PASSWORD, safe='')}@" if PASSWORD else ""
app = Celery("main", broker=f"redis://{LOGIN}{HOST}:{PORT}/0")
# Both configurations run at the same time, so each needs its own queue.
app.conf.task_default_queue = os.environ["RUN"]
if os.environ["CONFIG"] == "recommended":
    # docs:begin
    app.conf.broker_transport_options = {
        # after this time without an answer the connection is closed
        "socket_timeout": 5,
        # the worker leaves a silent connection after twice this time; by default it needs 51 s
        "health_check_interval": 3,
    }
    # docs:end

store = redis.Redis(host=HOST, port=PORT, password=PASSWORD)


@app.task(name="set")
def set_key(key, value):
    store.set(key, value)
    os.write(int(os.environ["DONE_FD"]), f"{key}\n".encode())


START = time.time() - time.monotonic()
LOCK = threading.Lock()
STOPPED = threading.Event()
WAITING = {}


class JobNotRun(Exception):
    pass


def now():
    return (START + time.monotonic()) * 1000


def say(line):
    with LOCK:
        sys.stdout.write(json.dumps(line) + "\n")
        sys.stdout.flush()


def note_done(pipe):
    for line in pipe:
        WAITING.get(line.strip(), threading.Event()).set()


def run_task(key, value):
    done = WAITING[key] = threading.Event()
    try:
        set_key.delay(key, value)
        if not done.wait(RUN_WITHIN_S):
            raise JobNotRun(f"the task {key} was sent, but did not run within {RUN_WITHIN_S} s")
    finally:
        del WAITING[key]


def write(writer):
    number = 0
    while not STOPPED.is_set():
        number += 1
        key = f"c:{os.environ['RUN']}:{writer}:{number}"
        begin = now()
        try:
            run_task(key, number)
            say({"ack": key, "writer": writer, "from": begin, "to": now()})
        except Exception as error:
            say({"error": type(error).__name__, "text": str(error), "writer": writer, "from": begin, "to": now()})
        time.sleep(float(os.environ["PAUSE_MS"]) / 1000)


def report_exit(worker):
    cause = ""
    for line in worker.stdout:
        sys.stderr.write(line)
        if "CRITICAL" in line:
            cause = f": {line.split('] ', 1)[-1].strip()}"
    code = worker.wait()
    if not STOPPED.is_set():
        say({"error": "WorkerExited", "text": f"the worker ended with code {code}{cause}", "writer": 0, "from": now(), "to": now()})


def main():
    reading, writing = os.pipe()
    worker = subprocess.Popen(
        [sys.executable, "-B", "-m", "celery", "-A", "main", "worker", "-c", "1", "-n", os.environ["RUN"]],
        cwd=os.path.dirname(os.path.abspath(__file__)),
        env={**os.environ, "DONE_FD": str(writing)},
        pass_fds=[writing],
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        start_new_session=True,
    )
    try:
        threading.Thread(target=note_done, args=(os.fdopen(reading),), daemon=True).start()
        threading.Thread(target=report_exit, args=(worker,), daemon=True).start()
        run_task(f"c:{os.environ['RUN']}:first", 0)
        for writer in range(int(os.environ["WRITERS"])):
            threading.Thread(target=write, args=(writer,), daemon=True).start()
        say({"ready": True})
        sys.stdin.read()
    finally:
        STOPPED.set()
        if worker.poll() is None:
            os.killpg(worker.pid, signal.SIGKILL)
    os._exit(0)


if __name__ == "__main__":
    main()
