package conclave;

import static java.util.stream.Collectors.joining;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Writes JSON, and reads that of the service. A library would clash with the version that the tested code uses. */
final class Json {
  private static final int MAX_DEPTH = 200;

  private final String text;
  private int at;

  private Json(String text) { this.text = text; }

  static Object parse(String text) { return new Json(text).value(); }

  /** The service writes valid JSON without blanks. */
  private Object value() {
    int start = at++;
    if (text.charAt(start) == '"') return string();
    if (text.charAt(start) == '[' || text.charAt(start) == '{') {
      var all = new ArrayList<Object>();
      while ("]}".indexOf(text.charAt(at)) < 0) {
        if (!all.isEmpty()) at++; // a comma or a colon
        all.add(value());
      }
      at++;
      if (text.charAt(start) == '[') return all;
      var members = new LinkedHashMap<Object, Object>();
      for (int name = 0; name < all.size(); name += 2) members.put(all.get(name), all.get(name + 1));
      return members;
    }
    while (at < text.length() && ",]}".indexOf(text.charAt(at)) < 0) at++;
    String word = text.substring(start, at);
    if (Character.isLetter(word.charAt(0))) return word.equals("null") ? null : Boolean.valueOf(word);
    return word.matches("-?\\d{1,18}") ? Long.valueOf(word) : new BigDecimal(word);
  }

  private String string() {
    var read = new StringBuilder();
    for (char next; (next = text.charAt(at++)) != '"'; read.append(next)) {
      if (next != '\\') continue;
      int known = "bfnrt".indexOf(next = text.charAt(at++));
      if (known >= 0) next = "\b\f\n\r\t".charAt(known);
      else if (next == 'u') next = (char) Integer.parseInt(text, at, at += 4, 16);
    }
    return read.toString();
  }

  static String write(Object value) { return write(value, 0); }

  private static String write(Object given, int depth) {
    Object value = JsonValues.simplify(given);
    boolean isNumber = value instanceof Number && !value.toString().matches("NaN|-?Infinity");
    if (value == null || value instanceof Boolean || isNumber) return String.valueOf(value);
    if (value instanceof byte[] bytes) return '"' + Base64.getEncoder().encodeToString(bytes) + '"';
    if (value instanceof CharSequence || value instanceof Enum) {
      var quoted = new StringBuilder("\"");
      for (char each : value.toString().toCharArray()) {
        if (each < ' ') quoted.append(String.format("\\u%04x", (int) each));
        else quoted.append(each == '"' || each == '\\' ? "\\" : "").append(each);
      }
      return quoted.append('"').toString();
    }
    if (depth > MAX_DEPTH) throw JsonValues.refusal(value, "contains itself, or is nested too deeply", null);
    if (value instanceof Collection<?> list) {
      return list.stream().map(each -> write(each, depth + 1)).collect(joining(",", "[", "]"));
    }
    if (value instanceof Map<?, ?> map) {
      return map.entrySet().stream()
          .map(each -> write(each.getKey().toString()) + ":" + write(each.getValue(), depth + 1))
          .collect(joining(",", "{", "}"));
    }
    return write(JsonValues.contentOf(value), depth);
  }

  static <T> T load(Class<T> type, Object data) { return type.cast(convert(type, data)); }

  static <T> T pick(Class<T> type, Object data, String name) { return load(type, ((Map<?, ?>) data).get(name)); }

  static <T> List<T> loadAll(Class<T> type, Object data) {
    return ((List<?>) data).stream().map(each -> load(type, each)).toList();
  }

  private static Object convert(Type type, Object data) {
    if (data == null) return null;
    if (type instanceof ParameterizedType generic) {
      Type inner = generic.getActualTypeArguments()[generic.getActualTypeArguments().length - 1];
      if (data instanceof List<?> list) return list.stream().map(each -> convert(inner, each)).toList();
      var members = new LinkedHashMap<Object, Object>();
      ((Map<?, ?>) data).forEach((name, each) -> members.put(name, convert(inner, each)));
      return members;
    }
    if (type == byte[].class) return Base64.getDecoder().decode((String) data);
    if (type == int.class || type == Integer.class) return ((Number) data).intValue();
    if (type == long.class || type == Long.class) return ((Number) data).longValue();
    if (type == double.class || type == Double.class) return ((Number) data).doubleValue();
    RecordComponent[] parts = ((Class<?>) type).getRecordComponents();
    if (parts == null) return data;
    try {
      var values = Stream.of(parts).map(part -> convert(part.getGenericType(), ((Map<?, ?>) data).get(part.getName())));
      return ((Class<?>) type).getDeclaredConstructors()[0].newInstance(values.toArray());
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException(error);
    }
  }
}
