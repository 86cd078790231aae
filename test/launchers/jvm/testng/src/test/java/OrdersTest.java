// The manual's lines for TestNG.
import static org.testng.Assert.assertEquals;

import conclave.KafkaCluster;
import org.testng.annotations.AfterClass;
import org.testng.annotations.BeforeClass;
import org.testng.annotations.BeforeMethod;
import org.testng.annotations.Test;

public class OrdersTest {
  private KafkaCluster cluster;

  @BeforeClass
  public void start() { cluster = KafkaCluster.start(options -> options.topics("orders")); }

  @BeforeMethod
  public void reset() { cluster.reset(); }

  @AfterClass
  public void stop() { cluster.close(); }

  @Test(invocationCount = 2)
  public void findsOnlyItsOwnOrder() {
    assertEquals(cluster.topic("orders").messages().size(), 0);
    cluster.topic("orders").send("tea");
  }
}
