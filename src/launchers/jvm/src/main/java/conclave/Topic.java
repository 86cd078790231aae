package conclave;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The messages of a topic. Send a {@link NewMessage}, or just its value. */
public final class Topic extends Api.TopicCalls {
  /** A request may have 8 MiB. */
  private static final int PART_LENGTH = 4 << 20;

  Topic(Client client, String name) { super(client, name); }

  public List<Api.Written> send(Object messages) { return send(messages, options -> {}); }

  /** Writes one message or a list, and returns their partitions and offsets once all in-sync replicas have them. */
  public List<Api.Written> send(Object messages, Consumer<Api.SendOptions> options) {
    var written = new ArrayList<Api.Written>();
    var part = new ArrayList<Object>();
    int size = 0;
    for (Object message : messages instanceof Iterable<?> many ? many : List.of(messages)) {
      var members = NewMessage.from(message).members;
      int length = Json.write(members).length();
      if (size > 0 && size + length > PART_LENGTH) {
        written.addAll(sendEncoded(part, options));
        part.clear();
        size = 0;
      }
      part.add(members);
      size += length;
    }
    written.addAll(sendEncoded(part, options));
    return written;
  }

  public Api.TracedMessage trace(Object message) { return trace(message, options -> {}); }

  /** Writes one message, and tells when each replica had it. */
  public Api.TracedMessage trace(Object message, Consumer<Api.TraceOptions> options) {
    return traceEncoded(NewMessage.from(message).members, options);
  }
}
