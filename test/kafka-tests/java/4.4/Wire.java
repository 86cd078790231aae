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

/** Sends requests to one certain broker, which Kafka's admin client cannot do. */
record Wire(int port, boolean needsLogin) {
  <T extends AbstractResponse> T ask(AbstractRequest.Builder<?> request) {
    try (Socket socket = new Socket("localhost", port)) {
      socket.setTcpNoDelay(true);
      if (needsLogin) {
        byte[] login = "\0plain-admin\0plain-admin-secret".getBytes(StandardCharsets.UTF_8);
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
