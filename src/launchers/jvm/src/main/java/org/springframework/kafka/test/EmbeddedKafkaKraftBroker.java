package org.springframework.kafka.test;

import conclave.EmbeddedBroker;

/** Takes the place of Spring's class of this name, since Spring has no extension point for its broker. */
public class EmbeddedKafkaKraftBroker extends EmbeddedBroker {
  public EmbeddedKafkaKraftBroker(int count, int partitions, String... topics) {
    super(count, partitions, topics);
  }

  @Override
  protected boolean usesNamedPorts() { return false; }

  @Override
  public EmbeddedKafkaKraftBroker kafkaPorts(int... ports) {
    super.kafkaPorts(ports);
    return this;
  }
}
