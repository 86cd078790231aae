package conclave;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** The options of a call or a message, as fields of a request. */
abstract class Options {
  final Map<String, Object> members = new HashMap<>();

  final void set(String name, Object value) { members.put(name, value); }

  static <T extends Options> Map<String, Object> of(T options, Consumer<T> choose, Map<String, ?> arguments) {
    choose.accept(options);
    arguments.forEach(options::set);
    return options.members;
  }
}
