package conclave;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.net.URI;
import java.net.URL;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;
import java.util.Currency;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Turns the values of a test into the strings, lists and maps that {@link Json} writes. */
final class JsonValues {
  private static final List<Class<?>> TEXTS = List.of(UUID.class, Character.class, URI.class, URL.class,
      Currency.class, TemporalAccessor.class, TemporalAmount.class, ZoneId.class);

  private JsonValues() {}

  /** Unwraps an Optional, and converts values with a usual string form. Other values stay as they are. */
  static Object simplify(Object value) {
    if (value instanceof Optional<?> optional) return simplify(optional.orElse(null));
    if (value instanceof Date date) return Instant.ofEpochMilli(date.getTime()).toString();
    return TEXTS.stream().anyMatch(type -> type.isInstance(value)) ? value.toString() : value;
  }

  /** The list of an array, or the map of a record or a bean. */
  static Object contentOf(Object value) {
    Class<?> type = value.getClass();
    if (type.isArray()) return IntStream.range(0, Array.getLength(value)).mapToObj(at -> Array.get(value, at)).toList();
    var members = new LinkedHashMap<String, Object>();
    try {
      if (type.isRecord()) {
        for (RecordComponent part : type.getRecordComponents()) {
          members.put(part.getName(), get(part.getAccessor(), value));
        }
        return members;
      }
      addProperties(type, value, members);
    } catch (ReflectiveOperationException | RuntimeException error) {
      throw refusal(value, "cannot be read", error);
    }
    if (members.isEmpty()) throw refusal(value, "cannot be serialized as JSON", null);
    return members;
  }

  static ConclaveException refusal(Object value, String problem, Throwable cause) {
    String name = value instanceof Number ? value.toString() : "A " + value.getClass().getName();
    String advice = "Pass a string, bytes, a map, a list, a record, or an object with getters for its fields.";
    return new ConclaveException("InvalidArgument", name + " " + problem + ". " + advice, cause);
  }

  /** A property is a field that is public or has a public getter. The fields of the JDK's classes do not count. */
  private static void addProperties(Class<?> type, Object bean, Map<String, Object> members)
      throws ReflectiveOperationException {
    if (type.getName().startsWith("java.")) return;
    addProperties(type.getSuperclass(), bean, members);
    for (Field field : type.getDeclaredFields()) {
      int modifiers = field.getModifiers();
      if (field.isSynthetic() || Modifier.isStatic(modifiers) || Modifier.isTransient(modifiers)) continue;
      Optional<Method> getter = getterOf(field);
      if (getter.isPresent()) members.put(field.getName(), get(getter.get(), bean));
      else if (Modifier.isPublic(modifiers) && field.trySetAccessible()) members.put(field.getName(), field.get(bean));
    }
  }

  private static Optional<Method> getterOf(Field field) {
    String name = field.getName();
    return Stream.of(field.getDeclaringClass().getMethods())
        .filter(method -> method.getParameterCount() == 0)
        .filter(method -> Stream.of("get" + name, "is" + name, name).anyMatch(method.getName()::equalsIgnoreCase))
        .findFirst();
  }

  private static Object get(Method getter, Object owner) throws ReflectiveOperationException {
    getter.trySetAccessible(); // The classes of a test are seldom public.
    return getter.invoke(owner);
  }
}
