// What a test without Spring gets, and what it can send.
package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import conclave.ConclaveException;
import conclave.ConclaveTest;
import conclave.KafkaCluster;
import conclave.NewMessage;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.kafka.test.EmbeddedKafkaBroker;

@ConclaveTest(brokers = 1, topics = "orders", bootstrapServersProperty = "shop.brokers")
class ValuesTest {
  private static String earlyServers;

  private record Order(UUID id, LocalDate day, DayOfWeek due, Optional<String> note, int[] sizes, Buyer buyer) {}

  private static class Buyer {
    private final String name = "Ann";
    private final String secret = "none";

    public String getName() { return name; }
  }

  @BeforeAll
  static void readProperty() { earlyServers = System.getProperty("shop.brokers"); }

  @Test
  void theNamedPropertyIsSetFromTheStart(KafkaCluster cluster, EmbeddedKafkaBroker broker) {
    assertEquals(cluster.bootstrapServers(), earlyServers);
    assertEquals(earlyServers, broker.getBrokersAsString());
    assertEquals(Set.of("orders"), broker.getTopics());
  }

  @Test
  void aRecordIsJsonAndAUuidIsText(KafkaCluster cluster) {
    var id = new UUID(0, 1);
    var order = new Order(id, LocalDate.of(2020, 1, 2), DayOfWeek.MONDAY, Optional.empty(), new int[] {3}, new Buyer());
    cluster.topic("orders").send(NewMessage.of(order).key(id));
    var sent = cluster.topic("orders").messages().get(0);
    assertEquals(id.toString(), sent.key());
    String json = "{'id':'" + id + "','day':'2020-01-02',"
        + "'due':'MONDAY','note':null,'sizes':[3],'buyer':{'name':'Ann'}}";
    assertEquals(json.replace('\'', '"'), sent.value());
  }

  @Test
  void aValueWithoutJsonIsNamedAtTheLineOfTheTest() {
    var error = assertThrows(ConclaveException.class, () -> NewMessage.of(Set.of(new Thread())));
    assertTrue(error.getMessage().contains("java.lang.Thread"), error.getMessage());
    assertEquals(ValuesTest.class.getName(), error.getStackTrace()[0].getClassName());
    var circle = new ArrayList<Object>();
    circle.add(circle);
    assertTrue(assertThrows(ConclaveException.class, () -> NewMessage.of(circle)).getMessage().contains("itself"));
  }
}
