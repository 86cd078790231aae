package conclave;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A message to send. Strings and bytes are written as they are, UUIDs and times as text, and the rest as JSON. */
public final class NewMessage extends Options {
  private final Map<String, List<byte[]>> headers = new LinkedHashMap<>();

  private NewMessage() { with("value", null).with("headersBase64", headers); }

  /** Null is a tombstone. */
  public static NewMessage of(Object value) { return new NewMessage().with("base64", bytes(value)); }

  public NewMessage key(Object key) { return with("keyBase64", bytes(key)); }

  public NewMessage partition(int partition) { return with("partition", partition); }

  /** In milliseconds since 1970. */
  public NewMessage timestamp(long timestamp) { return with("timestamp", timestamp); }

  /** A name may be repeated. */
  public NewMessage header(String name, Object value) {
    headers.computeIfAbsent(name, absent -> new ArrayList<>()).add(bytes(value));
    return this;
  }

  static NewMessage from(Object message) { return message instanceof NewMessage whole ? whole : of(message); }

  private NewMessage with(String name, Object value) {
    set(name, value);
    return this;
  }

  private static byte[] bytes(Object given) {
    Object value = JsonValues.simplify(given);
    if (value == null || value instanceof byte[]) return (byte[]) value;
    return (value instanceof CharSequence text ? text.toString() : Json.write(value)).getBytes(StandardCharsets.UTF_8);
  }
}
