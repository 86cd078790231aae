package standin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Exchanges lines of JSON with the process that started this JVM. Tests may replace `System.out` meanwhile. */
public final class Pipe {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final OutputStream OUT = new FileOutputStream(FileDescriptor.out);
  private static final BufferedReader IN = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));

  private Pipe() {}

  /** Returns the response to a message, and throws if that is an error. The JVM ends with its parent. */
  public static synchronized JsonNode ask(Map<String, ?> message) {
    try {
      OUT.write((JSON.writeValueAsString(message) + "\n").getBytes(StandardCharsets.UTF_8));
      String line = IN.readLine();
      if (line == null) Runtime.getRuntime().halt(0);
      JsonNode response = JSON.readTree(line);
      if (response.has("error")) throw new IllegalStateException(response.get("error").asText());
      return response;
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }
}
