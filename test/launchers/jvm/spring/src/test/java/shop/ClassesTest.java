// Runs classes as a build tool would, and looks at what one leaves for the next.
package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import conclave.ConclaveException;
import conclave.ConclaveTest;
import conclave.KafkaCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.kafka.core.KafkaAdmin;
import org.springframework.kafka.core.KafkaTemplate;

class ClassesTest {
  /** The cluster of each test that has run. */
  static final List<KafkaCluster> USED = new CopyOnWriteArrayList<>();

  @BeforeEach
  void forgetClusters() { USED.clear(); }

  static TestExecutionSummary summaryOf(Class<?>... classes) {
    var request = LauncherDiscoveryRequestBuilder.request()
        .selectors(Stream.of(classes).map(DiscoverySelectors::selectClass).toList())
        .configurationParameters(Map.of(
            "junit.jupiter.testclass.order.default", ClassOrderer.ClassName.class.getName(),
            "junit.jupiter.execution.parallel.enabled", "true",
            "junit.jupiter.execution.parallel.config.strategy", "fixed",
            "junit.jupiter.execution.parallel.config.fixed.parallelism", "3"));
    var listener = new SummaryGeneratingListener();
    LauncherFactory.create().execute(request.build(), listener);
    return listener.getSummary();
  }

  static void assertPass(int tests, Class<?>... classes) {
    var summary = summaryOf(classes);
    for (var failure : summary.getFailures()) {
      throw new AssertionError(failure.getTestIdentifier().getUniqueId(), failure.getException());
    }
    assertEquals(tests, summary.getTestsSucceededCount());
  }

  static void assertTopics(KafkaCluster cluster, String... names) {
    USED.add(cluster);
    var found = cluster.listTopics().stream().map(topic -> topic.name()).filter(name -> !name.startsWith("_"));
    assertEquals(Set.of(names), found.collect(Collectors.toSet()));
  }

  static void assertEnded(KafkaCluster cluster) {
    assertEquals("Stopped", assertThrows(ConclaveException.class, cluster::listTopics).code());
  }

  @ConclaveTest(brokers = 1)
  static class Prepared {
    @BeforeAll
    static void prepare(KafkaCluster cluster) { cluster.createTopic("outer"); }

    @RepeatedTest(2)
    void hasItsTopic(KafkaCluster cluster) {
      assertTopics(cluster, "outer");
      cluster.createTopic("inner");
    }

    @Nested
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    class First {
      final KafkaCluster cluster;

      First(KafkaCluster cluster) {
        this.cluster = cluster;
        cluster.createTopic("constructed");
      }

      @BeforeAll
      void prepare() { cluster.createTopic("inner"); }

      @RepeatedTest(2)
      void hasBoth() { assertTopics(cluster, "outer", "constructed", "inner"); }
    }

    @Nested
    class Second {
      @Test
      void hasNothingOfItsSibling(KafkaCluster cluster) { assertTopics(cluster, "outer"); }
    }
  }

  static class PreparedAgain extends Prepared {}

  @Test
  void aSetUpLastsForItsClass() {
    assertPass(10, Prepared.class, PreparedAgain.class);
    assertEquals(1, Set.copyOf(USED).size());
    assertEnded(USED.get(0));
  }

  @Configuration
  @EnableAutoConfiguration
  static class Service {
    @Bean
    ApplicationRunner runner(KafkaAdmin admin) {
      return arguments -> admin.createOrModifyTopics(new NewTopic("run", 1, (short) 1));
    }

    @Bean
    ApplicationListener<ApplicationReadyEvent> whenReady(KafkaAdmin admin) {
      return event -> admin.createOrModifyTopics(new NewTopic("ready", 1, (short) 1));
    }
  }

  /** The cached producer uses the topic of the set-up, so a clear alone would keep that for the next class. */
  @SpringBootTest(classes = Service.class)
  @ConclaveTest(brokers = 1, betweenTests = "clear")
  abstract static class InSpring {
    @Autowired KafkaTemplate<String, String> template;

    @BeforeAll
    static void prepare(@Autowired KafkaCluster cluster) { cluster.createTopic("stock"); }

    @RepeatedTest(2)
    void hasItsTopics(KafkaCluster cluster) throws Exception {
      assertTopics(cluster, "run", "ready", "stock");
      assertEquals(List.of(), cluster.topic("stock").messages());
      template.send("stock", "tea").get();
    }
  }

  /** Spring Boot 4.2 gives a subclass another context than the class with the annotation, so both are subclasses. */
  static class InSpringOnce extends InSpring {}

  static class InSpringAgain extends InSpring {}

  @Test
  void classesThatShareAContextShareOnlyWhatTheApplicationHasPrepared() {
    assertPass(4, InSpringOnce.class, InSpringAgain.class);
    assertEquals(1, Set.copyOf(USED).size());
    assertEnded(USED.get(0));
  }

  @Configuration
  static class Empty {}

  @SpringBootTest(classes = Empty.class)
  @ConclaveTest(topics = "orders", brokerProperties = "listeners=PLAINTEXT://127.0.0.1:${shop.port}")
  static class OnPort {
    @Test
    void runs(KafkaCluster cluster) { USED.add(cluster); }
  }

  @ConclaveTest(topics = "bills", brokerProperties = "listeners=PLAINTEXT://127.0.0.1:${shop.port}")
  static class OnSamePort extends OnPort {}

  @Test
  void aCachedContextGivesUpItsPort() throws IOException {
    try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      System.setProperty("shop.port", String.valueOf(free.getLocalPort()));
    }
    for (var each : List.of(OnPort.class, OnSamePort.class, OnPort.class)) assertPass(1, each);
    assertEnded(USED.get(0));
  }

  @ConclaveTest(brokers = 1, reset = false)
  static class Keeping {
    @Test
    void writes(KafkaCluster cluster) {
      USED.add(cluster);
      cluster.topic("kept").send("tea");
    }
  }

  @ConclaveTest(brokers = 1, topics = "other")
  static class Other extends Keeping {}

  @ConclaveTest(brokers = 1, topics = "third")
  static class Third extends Keeping {}

  @Test
  void whileTheComingClassesAreUnknownOnlyKeptStateOutlivesTheNextStart() {
    for (var each : List.of(Keeping.class, Other.class, Third.class, Keeping.class)) assertPass(1, each);
    assertEnded(USED.get(1));
    assertEquals(2, USED.get(0).topic("kept").messages().size());
  }

  @ConclaveTest(brokers = 1)
  @Execution(ExecutionMode.CONCURRENT)
  static class Parallel {
    static final CyclicBarrier BOTH = new CyclicBarrier(2);

    @Test
    void hasItsOwnCluster(KafkaCluster cluster) throws Exception {
      BOTH.await(2, TimeUnit.MINUTES);
      cluster.createTopic("mine");
      assertTopics(cluster, "mine");
    }
  }

  static class ParallelAgain extends Parallel {}

  @Test
  void parallelClassesDoNotEmptyEachOthersCluster() { assertPass(2, Parallel.class, ParallelAgain.class); }

  @ConclaveTest(brokers = 1)
  static class WithOwnProducer {
    static KafkaProducer<String, String> producer;

    @RepeatedTest(3)
    void connects(KafkaCluster cluster) {
      if (producer != null) return;
      Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrapServers(), "transactional.id", "a");
      producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
      producer.initTransactions();
    }

    @AfterAll
    static void disconnect() { producer.close(); }
  }

  @Test
  void aClientThatAResetLosesIsNamedOnceWithTheOption() {
    PrintStream original = System.err;
    var said = new ByteArrayOutputStream();
    System.setErr(new PrintStream(said));
    try {
      assertPass(3, WithOwnProducer.class);
    } finally {
      System.setErr(original);
    }
    assertEquals(1, said.toString().lines().filter(line -> line.contains("betweenTests = \"clear\"")).count());
  }

  @ConclaveTest(reset = false, betweenTests = "clear")
  static class Contradicting extends Keeping {}

  @ConclaveTest(betweenTests = "keep")
  static class Misspelt extends Keeping {}

  @Test
  void wrongOptionsAreRefused() {
    Map.of(Contradicting.class, "Remove either", Misspelt.class, "must be reset or clear").forEach((test, advice) -> {
      String message = summaryOf(test).getFailures().get(0).getException().getMessage();
      assertTrue(message.contains(advice), message);
    });
  }
}
