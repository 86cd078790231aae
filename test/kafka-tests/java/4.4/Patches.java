package standin;

import static net.bytebuddy.matcher.ElementMatchers.named;

import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.dynamic.ClassFileLocator;
import net.bytebuddy.dynamic.DynamicType;
import net.bytebuddy.dynamic.scaffold.TypeValidation;
import net.bytebuddy.implementation.FixedValue;
import net.bytebuddy.implementation.Implementation;
import net.bytebuddy.implementation.MethodDelegation;
import net.bytebuddy.implementation.StubMethod;
import net.bytebuddy.pool.TypePool;
import org.apache.kafka.clients.consumer.GroupProtocol;
import org.apache.kafka.common.test.api.ClusterConfig;
import org.apache.kafka.connect.runtime.isolation.PluginDiscoveryMode;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.Extension;

/**
 * Writes copies of Kafka's test helpers into a folder, with other bodies for the methods that reach into a broker.
 * No test class is changed.
 */
public final class Patches {
  private static final ClassFileLocator FILES = ClassFileLocator.ForClassLoader.ofSystemLoader();
  private static final String KIT = "org.apache.kafka.common.test.";

  private Patches() {}

  public static void main(String[] words) throws IOException {
    File folder = new File(words[0]);
    replace(folder, KIT + "ClusterInstance", Map.of(
        "ensureConsistentMetadata", call(Waits.class, "forSameMetadata"),
        "waitTopicDeletion", call(Waits.class, "forDeletion"),
        "waitAcls", call(Waits.class, "forAcls"),
        "supportedGroupProtocols", call(Patches.class, "groupProtocols")));
    replace(folder, "kafka.utils.TestUtils$", Map.of(
        "ensureConsistentKRaftMetadata", call(Waits.class, "forSameMetadata"),
        "createOffsetsTopicWithAdmin", call(Waits.class, "forCoordinators"),
        "shutdownServers", call(Harness.class, "stop")));
    replace(folder, "kafka.server.QuorumTestHarness", Map.of(
        "newKRaftQuorum", FixedValue.nullValue(),
        "createBroker", call(Harness.class, "createBroker"),
        "controllerServer", call(Harness.class, "controller"),
        "controllerServers", call(Harness.class, "controllers")));
    // These look for leaked threads, which says nothing about a cluster outside the JVM.
    replace(folder, "kafka.server.QuorumTestHarness$", Map.of("verifyNoUnexpectedThreads", StubMethod.INSTANCE));
    replace(folder, KIT + "junit.ClusterTestExtensions", Map.of("afterEach", StubMethod.INSTANCE));
    // Each worker would otherwise search all jars for plugins, which takes longer than most tests.
    replace(folder, "org.apache.kafka.connect.runtime.WorkerConfig",
        Map.of("pluginDiscovery", FixedValue.value(PluginDiscoveryMode.SERVICE_LOAD)));
    open(KIT + "junit.RaftClusterInvocationContext")
        .visit(Advice.to(Patches.class).on(named("getAdditionalExtensions"))).make().saveIn(folder);
  }

  public static Set<GroupProtocol> groupProtocols() {
    return Set.of(GroupProtocol.CLASSIC, GroupProtocol.CONSUMER);
  }

  /** Many tests run with separate controllers, and again with combined ones. Here both are the same cluster. */
  @Advice.OnMethodExit
  static void skipRepetition(
      @Advice.FieldValue("isCombined") boolean isCombined,
      @Advice.FieldValue("clusterConfig") ClusterConfig config,
      @Advice.Return(readOnly = false) List<Extension> extensions) {
    if (isCombined && config.clusterTypes().size() > 1) {
      extensions = new ArrayList<>(extensions);
      extensions.add(skip());
    }
  }

  public static ExecutionCondition skip() {
    return context -> ConditionEvaluationResult.disabled("a repetition");
  }

  private static Implementation call(Class<?> type, String method) {
    return MethodDelegation.withDefaultConfiguration().filter(named(method)).to(type);
  }

  private static DynamicType.Builder<?> open(String type) {
    var description = TypePool.Default.of(FILES).describe(type).resolve();
    return new ByteBuddy().with(TypeValidation.DISABLED).redefine(description, FILES);
  }

  private static void replace(File folder, String type, Map<String, Implementation> methods) throws IOException {
    DynamicType.Builder<?> copy = open(type);
    for (var method : methods.entrySet()) copy = copy.method(named(method.getKey())).intercept(method.getValue());
    copy.make().saveIn(folder);
  }
}
