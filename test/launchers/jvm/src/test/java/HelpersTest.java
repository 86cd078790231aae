// The JVM launcher, from its jar and without Spring on the class path.
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import conclave.Api;
import conclave.ConclaveException;
import conclave.ConclaveTest;
import conclave.KafkaCluster;
import conclave.NewMessage;
import java.io.IOException;
import java.math.BigInteger;
import java.net.Socket;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

@ConclaveTest(topics = "kept", brokerProperties = "message.max.bytes=2000000")
class HelpersTest {
  final KafkaCluster cluster;

  HelpersTest(KafkaCluster cluster) {
    this.cluster = cluster;
  }

  static Socket connect(String address) throws IOException {
    return new Socket(address.split(":")[0], Integer.parseInt(address.split(":")[1]));
  }

  @Test
  void aMissingRouteIsReported() {
    String message = assertThrows(ConclaveException.class, () -> cluster.call("GET /v1/newer", Map.of())).getMessage();
    assertTrue(message.contains("This path does not exist"), message);
  }

  @Test
  void bytesAndLongNumbersArriveWhole() {
    byte[] bytes = {0, -1};
    String text = "\"\\\n\u0001é😀,:]}";
    var topic = cluster.topic(cluster.createTopic("a", with -> with.partitions(1)).name());
    topic.send(NewMessage.of(bytes).key(bytes).header("many", bytes).header("many", null).timestamp(1L << 40));
    topic.send(List.of("", NewMessage.of(null), NewMessage.of(Map.of("id", BigInteger.TWO.pow(64))).key("n"), text));
    var all = topic.messages(only -> only.key(bytes));
    assertArrayEquals(bytes, all.get(0).rawKey());
    assertArrayEquals(bytes, all.get(0).rawValue());
    assertArrayEquals(new byte[][] {bytes, null}, all.get(0).rawHeaders().get("many").toArray());
    assertEquals(1L << 40, all.get(0).timestamp());
    assertEquals("{\"id\":18446744073709551616}", topic.messages(only -> only.key("n")).get(0).value());
    var keyless = topic.messages().stream().filter(message -> message.key() == null).toList();
    assertEquals("", keyless.get(0).value());
    assertNull(keyless.get(1).value());
    assertEquals(text, keyless.get(2).value());
  }

  @Test
  void longListsArriveWhole() {
    var values = IntStream.range(0, 2500).mapToObj(number -> "%4d".formatted(number).repeat(800)).toList();
    cluster.createTopic("a", with -> with.partitions(1));
    assertEquals(2499, cluster.topic("a").send(values).get(2499).offset());
    var read = cluster.topic("a").messages(only -> only.atLeast(2500));
    assertEquals(values, read.stream().map(Api.Message::value).toList());
  }

  @Test
  void errorsHaveTheMessageOfConclave() {
    var topic = cluster.topic("kept");
    var late = assertThrows(ConclaveException.class, () -> topic.messages(only -> only.atLeast(2).timeoutMs(50)));
    assertEquals("Timeout", late.code());
    assertTrue(late.getMessage().contains("2 messages in topic \"kept\""), late.getMessage());
    var wrong = assertThrows(ConclaveException.class, () -> KafkaCluster.start(options -> options.topics("a b")));
    assertTrue(wrong.getMessage().contains("NAME[:PARTITIONS"), wrong.getMessage());
  }

  @Test
  void faultsFire() throws IOException {
    var record = cluster.recordRequests();
    var fault = cluster.disturbRequests(next -> next.api("ApiVersions").disconnect(true).count(2));
    try (var client = connect(cluster.broker(2).address())) {
      client.getOutputStream().write(HexFormat.of().parseHex("0000000a0012000000000001ffff"));
      assertEquals(List.of(2, "ApiVersions", 1), List.of(fault.fired().broker(), fault.answered().api(), fault.hits()));
    }
    assertEquals(fault.id(), record.requests(only -> only.api("ApiVersions")).get(0).fault());
    assertEquals(fault.id(), cluster.disturbances().get(0).id());
  }

  @Nested
  class Inner {
    @RepeatedTest(2)
    void eachTestBeginsWithTheBaseline(KafkaCluster own) {
      assertSame(cluster, own);
      assertEquals(List.of(2, 2), List.of(cluster.listPartitions().size(), cluster.getPartitionsPerTopic()));
      assertEquals(List.of(), cluster.topic("kept").messages());
      cluster.topic("kept").send("left over");
      assertEquals(2, cluster.createTopic("other").numPartitions());
      cluster.broker(1).kill();
    }
  }

  @Test
  void theClusterEndsWithItsKilledParent() throws IOException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    var parent = new ProcessBuilder(java, "-cp", System.getProperty("java.class.path"), "HelpersTest").start();
    try (var client = connect(parent.inputReader().readLine())) {
      parent.destroyForcibly();
      assertEquals(-1, client.getInputStream().read());
    }
  }

  public static void main(String[] words) throws InterruptedException {
    System.out.println(KafkaCluster.start(options -> options.brokers(1)).bootstrapServers());
    Thread.sleep(Long.MAX_VALUE);
  }
}
