// The column of JUnit. A nested class is a group. Classes and methods run in the order of their names.
import static org.junit.jupiter.api.Assertions.fail;

import conclave.ConclaveTest;
import conclave.KafkaCluster;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.extension.*;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@ExtendWith(ScenariosTest.EarlierExtension.class)
@ConclaveTest(brokers = 1, topics = "orders:1", betweenTests = "clear")
class ScenariosTest {
  /** Its callbacks come before those of the launcher, and end after them. */
  static class EarlierExtension implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback {
    @Override
    public void beforeAll(ExtensionContext context) {
      if (context.getRequiredTestClass() != ScenariosTest.class) return;
      ExtensionContext.Store.CloseableResource cleanUp = () -> new Scenario("clean-up-of-set-up").look("clean-up");
      context.getStore(ExtensionContext.Namespace.GLOBAL).put("clean-up", cleanUp);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
      if (context.getRequiredTestInstance() instanceof HooksDeclaredFirst) HooksDeclaredFirst.S.leave("own");
    }

    @Override
    public void afterEach(ExtensionContext context) {
      if (context.getRequiredTestInstance() instanceof HooksDeclaredFirst) HooksDeclaredFirst.S.look("after");
    }
  }

  @BeforeAll static void setUp(KafkaCluster cluster) { Scenario.cluster = cluster; }
  @AfterAll static void tearDown() { new Scenario("last-hook").look("teardown"); }

  @Nested class SetUp {
    static final Scenario S = new Scenario("set-up");
    @BeforeAll static void setUp() { S.leave("prepared"); }
    @AfterAll static void tearDown() { S.look("teardown"); }
    @Test void first() {
      S.look("first");
      S.leave("left");
    }
    @Test void next() {
      S.look("next");
      S.leave("left");
    }
  }

  @Nested class HooksOfEachTest {
    static final Scenario S = new Scenario("hooks-of-each-test");
    @BeforeEach void before() { S.leave("own"); }
    @AfterEach void after() {
      S.look("after");
      S.leave("late");
    }
    @Test void first() { S.look("first"); }
    @Test void next() { S.look("next"); }
  }

  @Nested class HooksDeclaredFirst {
    static final Scenario S = new Scenario("hooks-declared-first");
    @BeforeAll static void setUp() { S.leave("prepared"); }
    @AfterAll static void tearDown() { S.look("teardown"); }
    @Test void first() { S.look("first"); }
    @Test void next() { S.look("next"); }
  }

  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  @Nested class HooksDeclaredFirstWithOneInstance extends HooksDeclaredFirst {}

  /** JUnit runs the constructor for each test. */
  @Nested class AutomaticFixture {
    static final Scenario S = new Scenario("automatic-fixture");
    AutomaticFixture() { S.leave("own"); }
    @AfterEach void after() {
      S.look("after");
      S.leave("late");
    }
    @Disabled @Test void disabled() {}
    @Test void first() { S.look("first"); }
    @Test void next() { S.look("next"); }
  }

  @Nested class CleanUpOfTest {
    static final Scenario S = new Scenario("clean-up-of-test");
    @AutoClose AutoCloseable cleanUp = () -> {};
    @Test void first() {
      S.leave("own");
      cleanUp = () -> {
        S.look("clean-up");
        S.leave("late");
      };
    }
    @Test void next() { S.look("next"); }
  }

  @Nested class SetUpThrows {
    static final Scenario S = new Scenario("set-up-throws");
    @Nested class First {
      @BeforeAll static void setUp() {
        S.leave("left");
        fail("on purpose");
      }
      @Test void neverRuns() {}
    }
    @Nested class Next {
      @Test void next() { S.look("next"); }
    }
  }

  @Nested class HookBeforeThrows {
    static final Scenario S = new Scenario("hook-before-throws");
    @Nested class First {
      @BeforeEach void before() {
        S.leave("left");
        fail("on purpose");
      }
      @Test void neverRuns() {}
    }
    @Nested class FirstInConstructor {
      FirstInConstructor() {
        S.leave("left");
        fail("on purpose");
      }
      @Test void neverRuns() {}
    }
    @Nested class Next {
      @Test void first() { S.look("next"); }
      @Test void later() { S.look("later"); }
    }
  }

  @Nested class HookAfterThrows {
    static final Scenario S = new Scenario("hook-after-throws");
    @Nested class First {
      @AfterEach void after() { fail("on purpose"); }
      @Test void leaves() { S.leave("left"); }
    }
    @Nested class Next {
      @Test void first() { S.look("next"); }
      @Test void later() { S.look("later"); }
    }
  }

  @Nested class TeardownLeaves {
    static final Scenario S = new Scenario("teardown-leaves");
    @Nested class First {
      @AfterAll static void tearDown() {
        S.leave("late");
        fail("on purpose");
      }
      @Test void passes() {}
    }
    @Nested class Next {
      @BeforeAll static void setUp() { S.leave("prepared"); }
      @Test void next() { S.look("next"); }
    }
  }

  @Nested class TeardownUndoes {
    static final Scenario S = new Scenario("teardown-undoes");
    @Nested class First {
      @BeforeAll static void setUp() { S.leave("prepared"); }
      @AfterAll static void tearDown() { Scenario.cluster.deleteTopic("teardown-undoes.prepared"); }
      @Test void first() { S.look("first"); }
    }
    @Nested class Next {
      @Test void next() { S.look("next"); }
    }
  }

  @Nested class Skip {
    static final Scenario S = new Scenario("skip");
    @Test void first() {
      S.leave("left");
      Assumptions.abort();
    }
    @Test void next() {
      S.look("next");
      S.leave("left");
      Assumptions.abort();
    }
    @Nested class Later {
      @Test void later() { S.look("later"); }
    }
  }

  @Nested class Retry {
    static final Scenario S = new Scenario("retry");
    @RepeatedTest(2) void fails(RepetitionInfo run) {
      S.look(run.getCurrentRepetition() == 1 ? "first" : "again");
      S.leave("left");
      fail("on purpose");
    }
  }

  @Nested class TimeRunsOut {
    static final Scenario S = new Scenario("timeout");
    @Nested class First {
      @BeforeEach void before() { S.leave("left"); }
      @Test @Timeout(value = 10, unit = TimeUnit.MILLISECONDS) void hangs() throws Exception { Thread.sleep(600_000); }
    }
    @Nested class Next {
      @Test void next() { S.look("next"); }
    }
  }

  @Nested class NestedGroups {
    static final Scenario S = new Scenario("nested-groups");
    @BeforeAll static void setUp() { S.leave("outer"); }
    @Test void leaves() { S.leave("left"); }
    @Nested class Inner {
      @BeforeAll static void setUp() { S.leave("inner"); }
      @Test void first() { S.look("first"); }
      @Test void next() { S.look("next"); }
    }
  }

  @Nested class Subtests {
    static final Scenario S = new Scenario("subtests");
    @TestFactory Stream<DynamicTest> around() {
      S.leave("own");
      return Stream.of(DynamicTest.dynamicTest("inside", () -> S.look("inside"))).onClose(() -> S.look("around"));
    }
    @Test void next() { S.look("next"); }
  }

  @Nested class Concurrent {
    static final Scenario S = new Scenario("concurrent");
    static final CountDownLatch SLOWER_HAS_SENT = new CountDownLatch(1);
    static final CountDownLatch FASTER_HAS_ENDED = new CountDownLatch(1);
    @Test void before() { S.leave("left"); }
    @Nested class AtOnce {
      @Execution(ExecutionMode.CONCURRENT) @Test void first() throws Exception {
        S.leave("own");
        SLOWER_HAS_SENT.countDown();
        FASTER_HAS_ENDED.await();
        S.look("slower");
      }
      /** These run one after the other, beside the first. */
      @Test void second() throws Exception {
        SLOWER_HAS_SENT.await();
        S.leave("own");
      }
      @Test void secondHasEnded() { FASTER_HAS_ENDED.countDown(); }
    }
    @Nested class Next {
      @Test void next() { S.look("next"); }
    }
  }

  @Nested class LeftoverInUse {
    static final Scenario S = new Scenario("leftover-in-use");
    @Test void writes() throws Exception { S.writeAndStay(); }
    @Nested class Next {
      @BeforeAll static void setUp() { S.leave("prepared"); }
      @Test void disconnects() throws Exception { Scenario.disconnect(); }
      @Test void next() { S.look("next"); }
    }
  }

  @Nested class LeftoverOfGroup {
    static final Scenario S = new Scenario("leftover-of-group");
    @Nested class First {
      @AfterAll static void tearDown() throws Exception { Scenario.disconnect(); }
      @Test void writes() throws Exception { S.writeAndStay(); }
    }
    @Nested class Next {
      @Test void next() { S.look("next"); }
    }
  }
}
