package org.apache.kafka.streams.integration.utils;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.server.util.MockTime;
import org.apache.kafka.test.TestUtils;
import standin.RemoteCluster;

/** Replaces the class with which the tests of Kafka Streams start their brokers. */
public class EmbeddedKafkaCluster {
  private static final long WAIT_MS = 30_000;
  private static final Map<String, String> DEFAULTS = Map.of(
      "listeners", "PLAINTEXT://localhost:0",
      "message.max.bytes", "1000000",
      "group.min.session.timeout.ms", "0",
      "group.initial.rebalance.delay.ms", "0",
      "offsets.topic.replication.factor", "1",
      "offsets.topic.num.partitions", "5",
      "transaction.state.log.num.partitions", "5",
      // On the original's clock, no check of retention is ever due. Tests write messages from 1970.
      "log.initial.task.delay.ms", "3600000",
      // This is the default of Kafka 3.9.
      "log.message.timestamp.after.max.ms", String.valueOf(Long.MAX_VALUE));

  /** The tests take their timestamps from this clock. Unlike the original brokers, ours do not follow it. */
  public final MockTime time;
  private final List<Map<String, String>> brokers = new ArrayList<>();
  private RemoteCluster cluster;
  private Admin admin;

  public EmbeddedKafkaCluster(int count) {
    this(count, new Properties());
  }

  public EmbeddedKafkaCluster(int count, Properties common) {
    this(count, common, List.of());
  }

  public EmbeddedKafkaCluster(int count, Properties common, long nowMs) {
    this(count, common, List.of(), nowMs, System.nanoTime());
  }

  public EmbeddedKafkaCluster(int count, Properties common, List<Properties> own) {
    this(count, common, own, System.currentTimeMillis(), System.nanoTime());
  }

  public EmbeddedKafkaCluster(int count, Properties common, List<Properties> own, long nowMs, long nowNs) {
    time = new MockTime(nowMs, nowNs);
    for (int id = 0; id < count; id++) {
      Map<String, String> settings = new HashMap<>(DEFAULTS);
      for (Properties given : own.isEmpty() ? List.of(common) : List.of(common, own.get(id))) {
        given.forEach((name, value) -> settings.put(name.toString(), RemoteCluster.textOf(value)));
      }
      brokers.add(settings);
    }
  }

  private String listener() {
    return brokers.get(0).get("listeners").split(":")[0];
  }

  public void start() {
    cluster = new RemoteCluster(Uuid.randomUuid().toString(), brokers, List.of());
    Map<String, Object> settings = new HashMap<>(brokers.get(0));
    settings.keySet().removeIf(name -> !name.startsWith("ssl.truststore."));
    settings.putAll(Map.of("bootstrap.servers", bootstrapServers(), "security.protocol", listener()));
    admin = Admin.create(settings);
  }

  public void stop() {
    admin.close();
    cluster.close();
  }

  public String bootstrapServers() {
    return "localhost:" + cluster.port(0, listener());
  }

  public void createTopics(String... topics) throws InterruptedException {
    for (String topic : topics) createTopic(topic);
  }

  public void createTopic(String topic) throws InterruptedException {
    createTopic(topic, 1, 1);
  }

  public void createTopic(String topic, int partitions, int replicas) throws InterruptedException {
    createTopic(topic, partitions, replicas, Map.of());
  }

  public void createTopic(String topic, int partitions, int replicas, Map<String, String> settings)
      throws InterruptedException {
    await(admin.createTopics(List.of(new NewTopic(topic, partitions, (short) replicas).configs(settings))).all());
    TestUtils.waitForCondition(() -> getAllTopicsInCluster().contains(topic), WAIT_MS, topic + " is not listed");
  }

  public void deleteTopic(String topic) throws InterruptedException {
    deleteTopics(topic);
  }

  public void deleteTopicAndWait(String topic) throws InterruptedException {
    deleteTopicsAndWait(topic);
  }

  public void deleteTopics(String... topics) throws InterruptedException {
    for (KafkaFuture<Void> deletion : admin.deleteTopics(List.of(topics)).topicNameValues().values()) {
      try {
        deletion.get();
      } catch (ExecutionException error) {
        if (!(error.getCause() instanceof UnknownTopicOrPartitionException)) throw new IllegalStateException(error);
      }
    }
  }

  public void deleteTopicsAndWait(String... topics) throws InterruptedException {
    deleteTopicsAndWait(WAIT_MS, topics);
  }

  public void deleteTopicsAndWait(long timeoutMs, String... topics) throws InterruptedException {
    deleteTopics(topics);
    if (timeoutMs <= 0) return;
    TestUtils.waitForCondition(
        () -> Collections.disjoint(getAllTopicsInCluster(), List.of(topics)), timeoutMs, "topics are not deleted");
  }

  /** The internal topics stay, as in the version of this class for Kafka 4. */
  public void deleteAllTopicsAndWait(long timeoutMs) throws InterruptedException {
    deleteTopicsAndWait(timeoutMs, await(admin.listTopics().names()).toArray(String[]::new));
  }

  public void waitForRemainingTopics(long timeoutMs, String... topics) throws InterruptedException {
    Set<String> expected = new HashSet<>(List.of(topics));
    TestUtils.waitForCondition(() -> getAllTopicsInCluster().equals(expected), timeoutMs,
        () -> "expected the topics " + expected + ", but there are " + getAllTopicsInCluster());
  }

  public Properties getLogConfig(String topic) {
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    Properties own = new Properties();
    for (ConfigEntry entry : await(admin.describeConfigs(List.of(resource)).all()).get(resource).entries()) {
      if (entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG) own.put(entry.name(), entry.value());
    }
    return own;
  }

  public Set<String> getAllTopicsInCluster() {
    return new HashSet<>(await(admin.listTopics(new ListTopicsOptions().listInternal(true)).names()));
  }

  private static <T> T await(KafkaFuture<T> result) {
    return result.toCompletionStage().toCompletableFuture().join();
  }
}
