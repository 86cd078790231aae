package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import conclave.KafkaCluster;
import conclave.QuarkusCluster;
import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.common.ResourceArg;
import io.quarkus.test.junit.QuarkusTest;
import org.junit.jupiter.api.Test;

@QuarkusTest
@QuarkusTestResource(value = QuarkusCluster.class,
    initArgs = @ResourceArg(name = "arguments", value = "--topic orders"))
class BillingTest {
  KafkaCluster cluster;

  @Test
  void anOrderIsBilled() {
    cluster.topic("orders").send("tea");
    var bills = cluster.topic("bills").messages(options -> options.atLeast(1).timeoutMs(60_000));
    assertEquals("bill for tea", bills.get(0).value());
  }
}
