// A service with transactions on default settings lives through -Dturns tests without a restart.
package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import conclave.Api;
import conclave.ConclaveTest;
import conclave.KafkaCluster;
import conclave.NewMessage;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.event.ConsumerStartingEvent;

@SpringBootTest(properties = "spring.kafka.producer.transaction-id-prefix=billing-")
@ConclaveTest(topics = {"orders", "bills"}, partitions = 3, betweenTests = "clear")
class LivingServiceTest {
  static final AtomicInteger STARTS = new AtomicInteger();

  @Configuration
  @EnableAutoConfiguration
  static class Service {
    @Autowired KafkaTemplate<String, String> template;

    @KafkaListener(topics = "orders", groupId = "billing")
    void bill(String order) { template.send("bills", order, "bill for " + order); }

    @EventListener(ConsumerStartingEvent.class)
    void count() { STARTS.incrementAndGet(); }
  }

  static IntStream turns() { return IntStream.rangeClosed(1, Integer.getInteger("turns", 10)); }

  static void order(KafkaCluster cluster, List<String> orders) {
    cluster.topic("orders").send(orders.stream().map(order -> NewMessage.of(order).key(order)).toList());
  }

  static List<String> valuesOf(List<Api.Message> messages) {
    return messages.stream().map(Api.Message::value).sorted().toList();
  }

  @ParameterizedTest
  @MethodSource("turns")
  void eachOrderIsBilledOnce(int turn, KafkaCluster cluster) {
    var orders = List.of(turn + "a", turn + "b", turn + "c");
    order(cluster, orders);
    cluster.waitForGroup("billing", wait -> wait.timeoutMs(60_000));
    var bills = cluster.topic("bills").messages(only -> only.atLeast(orders.size()).timeoutMs(60_000));
    assertEquals(orders.stream().map(order -> "bill for " + order).toList(), valuesOf(bills));
    assertEquals(orders, valuesOf(cluster.topic("orders").messages()));
    assertEquals(1, STARTS.get());

    // Each round of ten tests leaves unread messages, a dead broker, and both at once.
    if (turn % 10 == 3 || turn % 10 == 8) order(cluster, List.of("unread x", "unread y", "unread z"));
    if (turn % 10 == 5 || turn % 10 == 8) cluster.broker(1 + turn % 3).kill();
  }
}
