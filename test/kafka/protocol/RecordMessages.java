/*
 * Writes `messages.txt` anew: a message of every API and version, as Apache Kafka's own client encodes it, with its
 * values. APIS are names such as FETCH.
 *   java -cp 'FOLDER OF JARS/*' test/kafka/protocol/RecordMessages.java APIS > test/kafka/protocol/messages.txt
 */
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.internals.ImplicitLinkedHashCollection;

public class RecordMessages {
  private static int drawn = 0;

  public static void main(String[] names) throws Exception {
    for (String name : names) {
      ApiMessageType api = ApiMessageType.valueOf(name);
      for (short version = api.lowestSupportedVersion(); version <= api.highestSupportedVersion(false); version++) {
        print(api, version, "request", api.newRequest(), api.requestSchemas()[version]);
        print(api, version, "answer", api.newResponse(), api.responseSchemas()[version]);
      }
    }
  }

  private static void print(ApiMessageType api, short version, String kind, ApiMessage message, Schema schema)
      throws Exception {
    String values = fill(message, schema);
    ByteBuffer bytes = MessageUtil.toByteBufferAccessor(message, version).buffer();
    byte[] copy = new byte[bytes.remaining()];
    bytes.get(copy);
    System.out.println(
        api.apiKey() + " " + version + " " + kind + " " + HexFormat.of().formatHex(copy) + " " + values);
  }

  /** Gives every field that the version has a value; the answer is the same as JSON. */
  private static String fill(Object message, Schema schema) throws Exception {
    StringJoiner members = new StringJoiner(",", "{", "}");
    for (BoundField bound : schema.fields()) {
      if (bound.def.type instanceof TaggedFields tagged) {
        for (Map.Entry<Integer, org.apache.kafka.common.protocol.types.Field> tag : tagged.fields().entrySet()) {
          members.add(fillField(message, tag.getValue().name, tag.getValue().type));
        }
      } else {
        members.add(fillField(message, bound.def.name, bound.def.type));
      }
    }
    return members.toString();
  }

  private static String fillField(Object message, String snakeName, Type type) throws Exception {
    StringBuilder name = new StringBuilder();
    for (String word : snakeName.split("_")) {
      name.append(name.isEmpty() ? word : Character.toUpperCase(word.charAt(0)) + word.substring(1));
    }
    Field field = message.getClass().getDeclaredField(name.toString());
    field.setAccessible(true);
    String[] json = new String[1];
    field.set(message, value(field.getType(), field.getGenericType(), type, json));
    return "\"" + name + "\":" + json[0];
  }

  @SuppressWarnings({"unchecked", "rawtypes"})
  private static Object value(Class<?> wanted, java.lang.reflect.Type generic, Type type, String[] json)
      throws Exception {
    drawn++;
    if (type instanceof Schema schema) {
      Object structure = wanted.getDeclaredConstructor().newInstance();
      json[0] = fill(structure, schema);
      return structure;
    }
    if (type.isArray()) {
      Type element = type.arrayElementType().get();
      boolean isIndexed = ImplicitLinkedHashCollection.class.isAssignableFrom(wanted);
      Class<?> item =
          isIndexed
              ? (Class<?>) ((ParameterizedType) wanted.getGenericSuperclass()).getActualTypeArguments()[0]
              : (Class<?>) ((ParameterizedType) generic).getActualTypeArguments()[0];
      StringJoiner items = new StringJoiner(",", "[", "]");
      List<Object> values = new ArrayList<>();
      for (int number = 0; number < 2; number++) {
        String[] each = new String[1];
        values.add(value(item, item, element, each));
        items.add(each[0]);
      }
      json[0] = items.toString();
      if (!isIndexed) return values;
      ImplicitLinkedHashCollection collection =
          (ImplicitLinkedHashCollection) wanted.getDeclaredConstructor().newInstance();
      for (Object each : values) collection.mustAdd((ImplicitLinkedHashCollection.Element) each);
      return collection;
    }
    if (wanted == String.class) return text("text-" + drawn, json);
    if (wanted == Uuid.class) {
      Uuid uuid = new Uuid(drawn * 1_000_003L, -drawn);
      text(uuid.toString(), json);
      return uuid;
    }
    if (type == Type.UINT16) return plain(drawn * 701 % 65_536, json);
    if (type == Type.FLOAT64) return plain(drawn + 0.25, json);
    if (wanted == boolean.class) return plain(drawn % 2 == 0, json);
    if (wanted == byte.class || wanted == Byte.class) return plain((byte) (drawn % 100), json);
    if (wanted == short.class || wanted == Short.class) return plain((short) (drawn * 7), json);
    if (wanted == int.class || wanted == Integer.class) return plain(drawn * 70_001, json);
    if (wanted == long.class || wanted == Long.class) return plain(drawn * 5_000_000_029L, json);
    byte[] bytes = {(byte) drawn, 0, -1, 7};
    text(Base64.getEncoder().encodeToString(bytes), json);
    if (wanted == byte[].class) return bytes;
    if (wanted == ByteBuffer.class) return ByteBuffer.wrap(bytes);
    return MemoryRecords.readableRecords(ByteBuffer.wrap(bytes));
  }

  private static <T> T plain(T value, String[] json) {
    json[0] = value.toString();
    return value;
  }

  private static String text(String value, String[] json) {
    json[0] = "\"" + value + "\"";
    return value;
  }
}
