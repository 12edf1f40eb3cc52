import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Scanner;
import java.util.UUID;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisSentinelPool;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.params.SetParams;

/** Acquires a lock with SET NX PX and releases it with a script on request. harness.py describes the protocol. */
public class JedisWorker {
  private static final String RELEASE =
      "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) else return 0 end";

  public static void main(String[] args) {
    String name = args[0];
    SetParams ifFree = SetParams.setParams().nx().px(Long.parseLong(args[1]));
    var sentinels = new LinkedHashSet<>(Arrays.asList(args).subList(2, args.length));
    try (var pool = new JedisSentinelPool("mymaster", sentinels)) {
      String owner = "";
      for (var requests = new Scanner(System.in); requests.hasNextLine(); ) {
        boolean acquire = requests.nextLine().equals("acquire");
        if (acquire) owner = UUID.randomUUID().toString();
        try (Jedis jedis = pool.getResource()) {
          boolean done =
              acquire ? jedis.set(name, owner, ifFree) != null : jedis.eval(RELEASE, 1, name, owner).equals(1L);
          System.out.println((done ? "ok " : "busy ") + pool.getCurrentHostMaster());
        } catch (JedisException error) {
          System.out.println("error " + error.toString().replace('\n', ' '));
        }
      }
    }
  }
}
