package conclave;

import java.util.List;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.KafkaStreams.State;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.TopologyDescription;
import org.springframework.kafka.config.StreamsBuilderFactoryBean;

/** A running Kafka Streams application. It loses its local state when it stops. */
record SpringStreams(StreamsBuilderFactoryBean factory, KafkaCluster cluster) implements SpringClient {
  static List<SpringStreams> runningIn(List<Object> beans, KafkaCluster cluster) {
    return beans.stream().filter(StreamsBuilderFactoryBean.class::isInstance).map(StreamsBuilderFactoryBean.class::cast)
        .filter(StreamsBuilderFactoryBean::isRunning).map(factory -> new SpringStreams(factory, cluster)).toList();
  }

  @Override
  public String name() { return "the Streams application " + group(); }

  @Override
  public boolean hasState() {
    TopologyDescription topology = factory.getTopology().describe();
    return !topology.globalStores().isEmpty()
        || topology.subtopologies().stream().flatMap(part -> part.nodes().stream())
            .anyMatch(node -> node instanceof TopologyDescription.Processor step && !step.stores().isEmpty());
  }

  @Override
  public void stop() {
    KafkaStreams streams = factory.getKafkaStreams();
    factory.stop();
    streams.cleanUp();
  }

  @Override
  public void start() { factory.start(); }

  @Override
  public void awaitPositions(Deadline deadline) {
    KafkaStreams streams = factory.getKafkaStreams();
    if (streams == null) return;
    deadline.require(() -> streams.state() != State.CREATED && streams.state() != State.REBALANCING, "it is starting");
    // An application that has failed logs why. One with only global tables has no threads, and no group.
    if (streams.state() != State.RUNNING || streams.isPaused() || streams.metadataForLocalThreads().isEmpty()) return;
    cluster.waitForConsumers(group(), wait -> wait.timeoutMs(deadline.leftMs()));
  }

  private String group() {
    return String.valueOf(factory.getStreamsConfiguration().get(StreamsConfig.APPLICATION_ID_CONFIG));
  }
}
