import conclave.KafkaCluster;
import java.io.IOException;

/**
 * Uses a cluster whose options a command line would distort or reveal. With "stay", it then waits for a byte on stdin,
 * and does it again.
 */
public class Start {
  private static final String SCHEMAS = "schémas 日本";

  public static void main(String[] words) throws IOException {
    for (boolean again = true; again; ) {
      try (var cluster = KafkaCluster.start(next -> next.brokers(1).schemas(SCHEMAS).arguments("--token=sesame"))) {
        cluster.topic("orders").send("tea");
        System.out.println("read " + cluster.topic("orders").messages().get(0).value() + " at " + cluster.url());
        again = words.length > 0 && System.in.read() >= 0;
      }
    }
  }
}
