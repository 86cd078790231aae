package conclave;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** Sets system properties for as long as a class runs. The values of the class that began last count. */
final class SystemProperties {
  private static final Map<ClassScope, Map<String, String>> WANTED = new LinkedHashMap<>();
  /** A value is null if the property was not set. */
  private static final Map<String, String> ORIGINAL = new HashMap<>();

  private SystemProperties() {}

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
