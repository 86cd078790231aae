package standin;

import static java.util.Map.entry;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import kafka.network.SocketServer;
import kafka.server.BrokerServer;
import kafka.server.ControllerServer;
import kafka.server.KafkaApis;
import kafka.server.KafkaConfig;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.controller.Controller;
import org.apache.kafka.metadata.BrokerState;
import org.mockito.stubbing.Answer;

/** Presents a remote cluster as the objects that Kafka's tests expect for brokers and controllers in their JVM. */
public final class StandIn implements AutoCloseable {
  /** The tests of a JVM run one after another, so there is one cluster at a time. */
  static volatile StandIn current;
  public final List<BrokerServer> brokers = new ArrayList<>();
  private final List<Map<String, String>> settings = new ArrayList<>();
  private final Set<Integer> stopped = ConcurrentHashMap.newKeySet();
  private final String clusterId;
  private final List<String> format;
  private RemoteCluster cluster;

  /** The first listener of each broker must be one without TLS. */
  public StandIn(String clusterId, List<? extends Map<String, ?>> brokerSettings, List<String> format) {
    this.clusterId = clusterId;
    this.format = format;
    for (Map<String, ?> given : brokerSettings) {
      // Conclave assigns at once, which is a listed departure, and has no unstable versions of requests.
      Map<String, String> own = new HashMap<>(Map.of("group.consumer.assignment.interval.ms", "0"));
      given.forEach((name, value) -> own.put(name, RemoteCluster.textOf(value)));
      own.put("unstable.api.versions.enable", "false");
      settings.add(own);
      brokers.add(broker(brokers.size(), own));
    }
  }

  public void start() {
    cluster = new RemoteCluster(clusterId, settings, format);
    current = this;
  }

  @Override
  public void close() {
    if (cluster != null) cluster.close();
    cluster = null;
  }

  List<BrokerView> runningBrokers() {
    return IntStream.range(0, brokers.size()).filter(id -> !stopped.contains(id)).mapToObj(this::view).toList();
  }

  private BrokerView view(int id) {
    String listener = settings.get(id).get("listeners").split(":")[0];
    String jaas = settings.get(id).get("listener.name." + listener.toLowerCase() + ".plain.sasl.jaas.config");
    // A stopped broker of Kafka keeps its cache, and tests read it.
    return new BrokerView(id, () -> stopped.contains(id)
        ? runningBrokers().get(0).wire().get() : new Wire(cluster.port(id, listener), jaas));
  }

  private Void setRunning(int id, boolean isRunning) {
    if (isRunning ? stopped.remove(id) : stopped.add(id)) cluster.setRunning(id, isRunning);
    return null;
  }

  private BrokerServer broker(int id, Map<String, String> own) {
    Map<String, String> all = new HashMap<>(own);
    all.putAll(Map.of("node.id", "" + id, "process.roles", "broker", "controller.listener.names", "CONTROLLER"));
    all.remove("broker.id");
    all.put("controller.quorum.voters", "3000@localhost:0");
    KafkaConfig config = new KafkaConfig(all, false);
    Answer<Integer> port = call -> cluster.port(id, call.<ListenerName>getArgument(0).value());
    SocketServer sockets = Fakes.of(SocketServer.class, Map.of("boundPort", port, "config", call -> config));
    return Fakes.of(BrokerServer.class, Map.<String, Answer<?>>ofEntries(
        entry("config", call -> config),
        entry("clusterId", call -> clusterId),
        entry("boundPort", port),
        entry("socketServer", call -> sockets),
        entry("metadataCache", call -> view(id).cache()),
        entry("replicaManager", call -> view(id).replicas(!stopped.contains(id))),
        entry("dataPlaneRequestProcessor", call -> Fakes.of(KafkaApis.class,
            Map.of("metadataCache", inner -> view(id).cache(), "brokerId", inner -> id))),
        entry("brokerState", call -> stopped.contains(id) ? BrokerState.NOT_RUNNING : BrokerState.RUNNING),
        entry("isShutdown", call -> stopped.contains(id)),
        entry("startup", call -> setRunning(id, true)),
        entry("shutdown", call -> setRunning(id, false)),
        entry("awaitShutdown", call -> null)));
  }

  public ControllerServer controller() {
    Controller controller = Fakes.of(Controller.class,
        Map.of("findAllTopicIds", call -> CompletableFuture.completedFuture(runningBrokers().get(0).topicIds())));
    return Fakes.of(ControllerServer.class, Map.of(
        "controller", call -> controller, "clusterId", call -> clusterId, "config", call -> brokers.get(0).config()));
  }
}
