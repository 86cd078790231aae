package org.apache.kafka.common.test;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import kafka.server.BrokerServer;
import kafka.server.ControllerServer;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.server.common.MetadataVersion;
import standin.StandIn;
import standin.Waits;

/** Replaces the class with which the tests of requests, tools and Connect start their cluster. */
public class KafkaClusterTestKit implements AutoCloseable {
  private static final Map<String, String> LOGINS = Map.of(
      "sasl.enabled.mechanisms", "PLAIN",
      "sasl.mechanism.inter.broker.protocol", "PLAIN",
      "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users", "User:plain-admin");
  private static final String USERS = "org.apache.kafka.common.security.plain.PlainLoginModule required"
      + " username=\"plain-admin\" password=\"plain-admin-secret\""
      + " user_plain-admin=\"plain-admin-secret\" user_plain-user1=\"plain-user1-secret\";";

  private final TestKitNodes nodes;
  private final SslManager sslManager;
  private final StandIn standIn;

  public static class Builder {
    private final TestKitNodes nodes;
    private final Map<String, Object> settings = new HashMap<>();

    public Builder(TestKitNodes nodes) {
      this.nodes = nodes;
    }

    public Builder setConfigProp(String name, Object value) {
      settings.put(name, value);
      return this;
    }

    /** It concerns only the quorum of the controllers. */
    public Builder setStandalone(boolean isStandalone) {
      return this;
    }

    public KafkaClusterTestKit build() {
      return new KafkaClusterTestKit(nodes, settings);
    }
  }

  private KafkaClusterTestKit(TestKitNodes nodes, Map<String, Object> common) {
    this.nodes = nodes;
    sslManager = nodes.brokerListenerProtocol().name.endsWith("SSL") ? new SslManager() : null;
    List<String> format = new ArrayList<>();
    MetadataVersion version = nodes.bootstrapMetadata().metadataVersion();
    if (version.isLessThan(MetadataVersion.LATEST_PRODUCTION)) format.add("--release-version=" + version);
    for (String feature : nodes.disabledFeatures()) format.add("--feature=" + feature + "=0");
    // Each call replaces the certificate that clients trust, so all brokers share one.
    Map<String, Object> tls = sslManager == null ? Map.of() : sslManager.createSslConfig();
    var brokers = nodes.brokerNodes().values().stream().map(broker -> settingsOf(broker, common, tls)).toList();
    standIn = new StandIn(nodes.clusterId(), brokers, format);
  }

  private Map<String, Object> settingsOf(TestKitNode broker, Map<String, Object> common, Map<String, Object> tls) {
    String name = nodes.brokerListenerName().value();
    SecurityProtocol protocol = nodes.brokerListenerProtocol();
    Map<String, Object> settings = new HashMap<>();
    boolean hasLogins = protocol.name.startsWith("SASL");
    // The stand-in's own requests go to the first listener, without TLS.
    String first = sslManager == null ? name : "STANDIN";
    settings.put("listeners", first + "://localhost:0" + (sslManager == null ? "" : "," + name + "://localhost:0"));
    settings.put("inter.broker.listener.name", first);
    settings.put("listener.security.protocol.map",
        name + ":" + protocol + ",CONTROLLER:PLAINTEXT,STANDIN:" + (hasLogins ? "SASL_PLAINTEXT" : "PLAINTEXT"));
    settings.putAll(tls);
    if (hasLogins) {
      settings.putAll(LOGINS);
      for (String each : List.of(first, name)) {
        settings.put("listener.name." + each.toLowerCase() + ".plain.sasl.jaas.config", USERS);
        settings.put("listener.name." + each.toLowerCase() + ".scram-sha-256.sasl.jaas.config",
            "org.apache.kafka.common.security.scram.ScramLoginModule required;");
      }
    }
    settings.putAll(common);
    nodes.controllerNodes().forEach((id, controller) -> {
      if (!nodes.isCombined(id)) settings.putAll(controller.propertyOverrides());
    });
    settings.putAll(broker.propertyOverrides());
    settings.put("listeners", settings.get("listeners").toString().replaceAll(",CONTROLLER://[^,]*", ""));
    return settings;
  }

  public void format() {}

  public void startup() {
    standIn.start();
  }

  public void waitForReadyBrokers() throws InterruptedException {
    Waits.forSameMetadata();
  }

  public String bootstrapServers() {
    return standIn.brokers.stream().map(broker -> "localhost:" + broker.boundPort(nodes.brokerListenerName()))
        .collect(Collectors.joining(","));
  }

  public String bootstrapControllers() {
    throw new UnsupportedOperationException("the controllers have no listener for clients");
  }

  public Map<Integer, BrokerServer> brokers() {
    Map<Integer, BrokerServer> brokers = new TreeMap<>();
    for (BrokerServer broker : standIn.brokers) brokers.put(brokers.size(), broker);
    return brokers;
  }

  public Map<Integer, ControllerServer> controllers() {
    return nodes.controllerNodes().keySet().stream().collect(Collectors.toMap(id -> id, id -> standIn.controller()));
  }

  public MockFaultHandler nonFatalFaultHandler() {
    return new MockFaultHandler("unused");
  }

  public SslManager sslManager() {
    return sslManager;
  }

  @Override
  public void close() {
    standIn.close();
  }
}
