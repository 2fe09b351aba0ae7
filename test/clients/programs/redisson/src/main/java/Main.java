import java.util.concurrent.TimeUnit;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.client.RedisException;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;

/** Runs the write loop with Redisson. All threads write under one lock, so a thread that keeps it stops the others. */
final class Main {
  public static void main(String[] args) throws Exception {
    var config = new Config().setCodec(StringCodec.INSTANCE).setPassword(Writers.PASSWORD);
    config.useSingleServer().setAddress("redis://" + Writers.HOST + ":" + Writers.PORT);
    // The default of 24 connections and 32 threads takes long to start on two cores.
    config.setNettyThreads(2).useSingleServer().setConnectionMinimumIdleSize(4);
    var client = Redisson.create(config);
    var lock = client.getLock("lock:" + System.getenv("RUN"));
    Writers.write((key, value) -> {
      Runnable work = () -> client.getBucket(key).set(value);
      if (Writers.RECOMMENDED) withLock(lock, work);
      else withDefaultLock(lock, work);
    });
  }

  static void withDefaultLock(RLock lock, Runnable work) {
    lock.lock();
    try {
      work.run();
    } finally {
      lock.unlock();
    }
  }

  // docs:begin
  // Do not nest calls for the same lock: the inner one would release it.
  static void withLock(RLock lock, Runnable work) {
    try {
      // choose a lease above the time of your work; a waiter that misses the release tries again when it ends
      lock.lock(10, TimeUnit.SECONDS);
      work.run();
    } finally {
      // a call that has timed out may or may not have run, so ask the server
      for (int attempt = 1; ; attempt++) {
        try {
          while (lock.isHeldByCurrentThread()) lock.unlock();
          break;
        } catch (RedisException error) {
          if (attempt == 5) throw error;
        }
      }
    }
  }
  // docs:end
}
