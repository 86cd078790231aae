// Reads lines with a reader and a writer, parted by a tab.
// Prints the verdict of Apache Avro, and its text of the reader.
import java.io.BufferedReader;
import java.io.FileReader;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;

public class AvroPairs {
  public static void main(String[] words) throws Exception {
    try (var input = new BufferedReader(new FileReader(words[0]))) {
      input.lines().map(line -> line.split("\t")).forEach(pair -> System.out.println(judge(pair[0], pair[1])));
    }
  }

  static String judge(String readerText, String writerText) {
    Schema reader;
    Schema writer;
    try {
      reader = new Schema.Parser().parse(readerText);
      writer = new Schema.Parser().parse(writerText);
    } catch (RuntimeException refusal) {
      return "INVALID";
    }
    try {
      return SchemaCompatibility.checkReaderWriterCompatibility(reader, writer).getType() + " " + reader;
    } catch (AvroRuntimeException ambiguousAlias) {
      // Confluent's registry takes this exception for a no.
      return "INCOMPATIBLE " + reader;
    }
  }
}
