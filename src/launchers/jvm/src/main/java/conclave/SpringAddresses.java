package conclave;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;

/** Finds the properties that give single clients of a Spring application addresses of their own. */
final class SpringAddresses {
  /** For names in lower case, with only letters and digits, since Spring Boot takes many spellings. */
  private static final Pattern OF_CLIENT = Pattern.compile("springkafka(producer|consumer|admin|streams)?"
      + "(properties)?((main|restore|global)?consumer|producer|admin)?bootstrapservers\\d*");
  private static final Pattern OF_BINDER = Pattern.compile("springcloudstream.*(binderbrokers|bootstrapservers)\\d*");
  private static final List<String> SOURCES_OF_TEST = List.of("Inlined Test Properties", "Dynamic Test Properties");

  private SpringAddresses() {}

  /**
   * The properties that lead them to the cluster. An address that the test itself sets stays, and so does that of a
   * binder among several, since they may be meant for a second cluster. {@link SpringWatch} names those.
   */
  static Map<String, Object> leadingTo(String servers, ConfigurableEnvironment environment) {
    var properties = new HashMap<String, Object>();
    for (String name : namesIn(environment)) {
      if (isSetByTest(name, environment) || plain(name).startsWith("springcloudstreambinders")) continue;
      // The first source with a list replaces the whole list, so its other elements need no value.
      properties.put(name.replaceFirst("(\\[\\d+]|_\\d+_?)$", ""), servers);
    }
    // Spring Boot reads a name such as SPRING_KAFKA_PRODUCER_BOOTSTRAP_SERVERS only in the environment itself.
    for (String name : Set.copyOf(properties.keySet())) {
      if (name.startsWith("SPRING_")) properties.put(name.toLowerCase(Locale.ROOT).replace('_', '.'), servers);
    }
    for (String client : List.of("producer", "consumer", "streams")) {
      String name = "spring.kafka." + client + ".bootstrap-servers";
      boolean isLed = properties.keySet().stream().anyMatch(known -> plain(known).equals(plain(name)));
      if (isLed) properties.put(name, servers);
    }
    return properties;
  }

  static List<String> namesIn(ConfigurableEnvironment environment) {
    var names = new LinkedHashSet<String>();
    environment.getPropertySources().forEach(source -> namesIn(source).forEach(names::add));
    return names.stream().filter(name -> OF_CLIENT.matcher(plain(name)).matches() || isOfBinder(name)).toList();
  }

  private static Stream<String> namesIn(PropertySource<?> source) {
    return source instanceof EnumerablePropertySource<?> listed ? Stream.of(listed.getPropertyNames()) : Stream.empty();
  }

  static boolean isOfBinder(String name) { return OF_BINDER.matcher(plain(name)).matches(); }

  private static boolean isSetByTest(String name, ConfigurableEnvironment environment) {
    return environment.getPropertySources().stream()
        .filter(source -> SOURCES_OF_TEST.contains(source.getName()))
        .flatMap(SpringAddresses::namesIn)
        .anyMatch(own -> plain(own).equals(plain(name)));
  }

  private static String plain(String name) { return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", ""); }
}
