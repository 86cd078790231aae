/*
 * Writes `batches.txt`: the same batch in every compression, as Apache Kafka's own client writes it.
 *   java -cp 'FOLDER OF JARS/*' test/kafka/protocol/RecordBatches.java > test/kafka/protocol/batches.txt
 */
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

public class RecordBatches {
  public static void main(String[] words) {
    List<SimpleRecord> records = new ArrayList<>();
    for (int place = 0; place < 200; place++) {
      byte[] value = place % 10 == 9 ? null : ("value " + place + " ").repeat(4 * (place % 50)).getBytes();
      records.add(new SimpleRecord(1_000 + place, ("key " + place % 7).getBytes(), value));
    }
    for (CompressionType type : CompressionType.values()) {
      if (type == CompressionType.NONE) continue;
      ByteBuffer bytes =
          MemoryRecords.withRecords(Compression.of(type).build(), records.toArray(new SimpleRecord[0])).buffer();
      byte[] copy = new byte[bytes.remaining()];
      bytes.get(copy);
      System.out.println(type.name + " " + Base64.getEncoder().encodeToString(copy));
    }
  }
}
