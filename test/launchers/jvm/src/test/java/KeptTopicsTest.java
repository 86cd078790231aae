// Two classes use one cluster in turn, and each finds only its own reference data.
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import conclave.ConclaveTest;
import conclave.KafkaCluster;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;

class KeptTopicsTest {
  @ConclaveTest(brokers = 1, betweenTests = "clear", keptTopics = "pri*", quietMs = 300, waitForCommits = "*")
  abstract static class WithPrices {
    @BeforeAll
    static void sendPrices(KafkaCluster cluster) { cluster.topic("prices").send("tea"); }

    @RepeatedTest(2)
    void thePricesStay(KafkaCluster cluster) {
      long start = System.nanoTime();
      cluster.waitForIdle();
      assertTrue(System.nanoTime() - start >= 300_000_000);
      assertEquals(1, cluster.topic("prices").messages().size());
    }
  }

  @Nested
  class First extends WithPrices {}

  @Nested
  class Second extends WithPrices {}
}
