package conclave;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Sets system properties for as long as a class runs. The values of the class that began last count. */
final class SystemProperties {
  static final String SERVERS = "spring.kafka.bootstrap-servers";
  private static final Map<ClassScope, Map<String, String>> WANTED = new LinkedHashMap<>();
  /** A value is null if the property was not set. */
  private static final Map<String, String> ORIGINAL = new HashMap<>();

  private SystemProperties() {}

  /** The properties that get the addresses. */
  static Map<String, String> of(ConclaveTest test, KafkaCluster cluster) {
    return Stream.of(SERVERS, "spring.embedded.kafka.brokers", test.bootstrapServersProperty())
        .filter(name -> !name.isEmpty())
        .distinct()
        .collect(Collectors.toMap(name -> name, name -> cluster.bootstrapServers()));
  }

  static synchronized void set(ClassScope owner, Map<String, String> properties) {
    WANTED.put(owner, properties);
    properties.forEach(SystemProperties::replace);
  }

  static synchronized void restore(ClassScope owner) {
    if (WANTED.remove(owner) == null) return;
    ORIGINAL.forEach((name, value) -> {
      if (value == null) System.clearProperty(name);
      else System.setProperty(name, value);
    });
    ORIGINAL.clear();
    WANTED.values().forEach(properties -> properties.forEach(SystemProperties::replace));
  }

  private static void replace(String name, String value) {
    String before = System.setProperty(name, value);
    if (!ORIGINAL.containsKey(name)) ORIGINAL.put(name, before);
  }
}
