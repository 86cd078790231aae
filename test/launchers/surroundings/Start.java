import conclave.KafkaCluster;
import java.io.IOException;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.util.List;

/**
 * Uses a cluster whose options a command line would distort or reveal. With "stay", it then waits for a byte on stdin,
 * and does it again.
 */
public class Start {
  private static final String SCHEMAS = "schémas 日本";

  /** Tools that record or mock HTTP install a selector of their own. */
  private static final class Forbidden extends ProxySelector {
    @Override
    public List<Proxy> select(URI uri) { throw new AssertionError("the launcher has asked for a proxy to " + uri); }

    @Override
    public void connectFailed(URI uri, SocketAddress address, IOException error) {}
  }

  public static void main(String[] words) throws IOException {
    ProxySelector.setDefault(new Forbidden());
    for (boolean again = true; again; ) {
      try (var cluster = KafkaCluster.start(next -> next.brokers(1).schemas(SCHEMAS).arguments("--token=sesame"))) {
        cluster.topic("orders").send("tea");
        System.out.println("read " + cluster.topic("orders").messages().get(0).value() + " at " + cluster.url());
        again = words.length > 0 && System.in.read() >= 0;
      }
    }
  }
}
