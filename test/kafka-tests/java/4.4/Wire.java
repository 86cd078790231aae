package standin;

import static org.apache.kafka.server.IntegrationTestUtils.sendAndReceive;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslHandshakeRequest;

/**
 * Sends requests to one certain broker, which Kafka's admin client cannot do. It logs in as the broker itself would, by
 * the listener's `jaas` setting, unless that is null.
 */
record Wire(int port, String jaas) {
  private String option(String name) {
    return jaas.replaceFirst(".*\\b" + name + "=\"([^\"]*)\".*", "$1");
  }

  <T extends AbstractResponse> T ask(AbstractRequest.Builder<?> request) {
    try (Socket socket = new Socket("localhost", port)) {
      socket.setTcpNoDelay(true);
      if (jaas != null) {
        byte[] login = ("\0" + option("username") + "\0" + option("password")).getBytes(StandardCharsets.UTF_8);
        var mechanism = new SaslHandshakeRequestData().setMechanism("PLAIN");
        var password = new SaslAuthenticateRequestData().setAuthBytes(login);
        sendAndReceive(new SaslHandshakeRequest.Builder(mechanism).build(), socket);
        sendAndReceive(new SaslAuthenticateRequest.Builder(password).build(), socket);
      }
      return sendAndReceive(request.build(), socket);
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }
}
