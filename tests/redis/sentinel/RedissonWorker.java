import java.util.Scanner;
import java.util.concurrent.TimeUnit;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.api.redisnode.RedisNodes;
import org.redisson.config.Config;

/** Acquires and releases Redisson's RLock on request. harness.py describes the protocol. */
public class RedissonWorker {
  /** A wait makes Redisson subscribe to the lock's channel. */
  private static final long WAIT_MS = 300;

  /**
   * Redisson resends an acquire whose reply was lost, and the re-entrant lock then counts it twice. After a single
   * unlock, a thread that keeps re-acquiring the lock would never free it.
   */
  private static void release(RLock lock) {
    lock.unlock();
    while (lock.isHeldByCurrentThread()) lock.unlock();
  }

  public static void main(String[] args) throws InterruptedException {
    var config = new Config();
    var servers = config.useSentinelServers().setMasterName("mymaster").setTimeout(1000);
    for (int i = 2; i < args.length; ++i) servers.addSentinelAddress("redis://" + args[i]);
    RedissonClient client = Redisson.create(config);
    RLock lock = client.getLock(args[0]);
    long leaseMs = Long.parseLong(args[1]);

    for (var requests = new Scanner(System.in); requests.hasNextLine(); ) {
      try {
        boolean done = true;
        if (requests.nextLine().equals("acquire")) done = lock.tryLock(WAIT_MS, leaseMs, TimeUnit.MILLISECONDS);
        else release(lock);
        var master = client.getRedisNodes(RedisNodes.SENTINEL_MASTER_SLAVE).getMaster();
        System.out.println((done ? "ok " : "busy ") + (master == null ? "none" : master.getAddr()));
      } catch (RuntimeException error) {
        System.out.println("error " + error.toString().replace('\n', ' '));
      }
    }
    client.shutdown();
  }
}
