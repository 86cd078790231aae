package standin;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.types.Password;

/** A cluster outside this JVM. It is Conclave or Apache Kafka, and the tests cannot know which. */
public final class RemoteCluster implements AutoCloseable {
  private final JsonNode started;

  /** Takes the settings of each broker, in the order of their ids, and options for `kafka-storage format`. */
  public RemoteCluster(String clusterId, List<Map<String, String>> brokers, List<String> format) {
    started = Pipe.ask(Map.of("kind", "start", "clusterId", clusterId, "brokers", brokers, "format", format));
  }

  /** Returns the value of a setting as a file of settings would have it. */
  public static String textOf(Object value) {
    if (value instanceof List<?> list) return String.join(",", list.stream().map(String::valueOf).toList());
    return value instanceof Password password ? password.value() : value.toString();
  }

  public int port(int broker, String listener) {
    return started.get("ports").get(broker).required(listener).asInt();
  }

  /** Returns once the broker has stopped or serves again. */
  public void setRunning(int broker, boolean isRunning) {
    Pipe.ask(Map.of("kind", "switch", "cluster", started.get("cluster"), "broker", broker, "isRunning", isRunning));
  }

  @Override
  public void close() {
    Pipe.ask(Map.of("kind", "stop", "cluster", started.get("cluster")));
  }
}
