package org.springframework.kafka.test;

import conclave.EmbeddedBroker;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.kafka.test.core.BrokerAddress;

/** Takes the place of the class of this name in Spring for Kafka 3. The options for ZooKeeper have no effect. */
public class EmbeddedKafkaZKBroker extends EmbeddedBroker {
  public static final String SPRING_EMBEDDED_ZOOKEEPER_CONNECT = "spring.embedded.zookeeper.connect";
  public static final int DEFAULT_ZK_SESSION_TIMEOUT = 18000;
  public static final int DEFAULT_ZK_CONNECTION_TIMEOUT = 18000;
  /** Placeholders resolve, and a client that connects there fails with this name. */
  private static final String NO_ZOOKEEPER = "conclave-runs-no-zookeeper.invalid:2181";

  /** Null before the first start. */
  private volatile String lastAddresses;

  public EmbeddedKafkaZKBroker(int count) {
    this(count, false);
  }

  public EmbeddedKafkaZKBroker(int count, boolean controlledShutdown, String... topics) {
    this(count, controlledShutdown, 2, topics);
  }

  public EmbeddedKafkaZKBroker(int count, boolean controlledShutdown, int partitions, String... topics) {
    super(count, partitions, topics);
  }

  @Override
  protected boolean usesNamedPorts() { return true; }

  @Override
  protected List<String> ownDefaults() {
    return List.of("default.replication.factor=" + ports().length, "offsets.topic.num.partitions=5",
        "log.segment.delete.delay.ms=1000");
  }

  @Override
  public void afterPropertiesSet() {
    super.afterPropertiesSet();
    lastAddresses = getBrokersAsString();
    System.setProperty(SPRING_EMBEDDED_ZOOKEEPER_CONNECT, NO_ZOOKEEPER);
  }

  @Override
  public void destroy() {
    addressProperties().forEach(System::clearProperty);
    System.clearProperty(SPRING_EMBEDDED_ZOOKEEPER_CONNECT);
    super.destroy();
  }

  /** As in Spring, it also has a result before the start and after the end. */
  @Override
  public String getBrokersAsString() {
    if (isRunning()) return super.getBrokersAsString();
    if (lastAddresses != null) return lastAddresses;
    return Arrays.stream(ports()).mapToObj(port -> LOOPBACK + ":" + port).collect(Collectors.joining(","));
  }

  @Override
  public EmbeddedKafkaZKBroker kafkaPorts(int... ports) {
    super.kafkaPorts(ports);
    return this;
  }

  public EmbeddedKafkaZKBroker zkPort(int port) { return this; }

  public void setZkPort(int port) {}

  public EmbeddedKafkaZKBroker zkConnectionTimeout(int timeoutMs) { return this; }

  public EmbeddedKafkaZKBroker zkSessionTimeout(int timeoutMs) { return this; }

  public String getZookeeperConnectionString() { throw refusal("getZookeeperConnectionString"); }

  public int getZkPort() { throw refusal("getZkPort"); }

  public BrokerAddress getBrokerAddress(int index) { return getBrokerAddresses()[index]; }

  public BrokerAddress[] getBrokerAddresses() {
    return Stream.of(getBrokersAsString().split(",")).map(BrokerAddress::fromAddress).toArray(BrokerAddress[]::new);
  }

  /** Stops the broker. */
  public void bounce(BrokerAddress address) {
    int index = List.of(getBrokerAddresses()).indexOf(address);
    if (index >= 0) cluster().broker(index + 1).stop();
  }

  /** Spring's method declares the exception, and tests catch it. */
  public void restart(int index) throws Exception {
    cluster().broker(index + 1).restart();
  }

  private static UnsupportedOperationException refusal(String call) {
    String advice = "Use getBrokersAsString() and an admin client.";
    return new UnsupportedOperationException(call + " needs ZooKeeper, and Conclave runs none. " + advice);
  }
}
