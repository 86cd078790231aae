package org.springframework.kafka.test;

import conclave.EmbeddedBroker;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.kafka.test.core.BrokerAddress;

/** Takes the place of the class of this name in Spring for Kafka 3. The options for ZooKeeper have no effect. */
public class EmbeddedKafkaZKBroker extends EmbeddedBroker {
  public static final int DEFAULT_ZK_SESSION_TIMEOUT = 18000;
  public static final int DEFAULT_ZK_CONNECTION_TIMEOUT = 18000;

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
  public EmbeddedKafkaZKBroker kafkaPorts(int... ports) {
    super.kafkaPorts(ports);
    return this;
  }

  public EmbeddedKafkaZKBroker zkPort(int port) { return this; }

  public void setZkPort(int port) {}

  public EmbeddedKafkaZKBroker zkConnectionTimeout(int timeoutMs) { return this; }

  public EmbeddedKafkaZKBroker zkSessionTimeout(int timeoutMs) { return this; }

  public String getZookeeperConnectionString() {
    throw new UnsupportedOperationException("Conclave runs no ZooKeeper: use getBrokersAsString() and an admin client");
  }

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
}
