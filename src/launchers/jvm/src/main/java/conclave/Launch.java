package conclave;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Runs conclave launch. It gets its options on stdin, and answers on a port, since others may write to its output. */
final class Launch {
  /** A process that a wrapper has left behind may keep the output open. */
  private static final int LAST_OUTPUT_SECONDS = 5;

  private final NodeCommand command = NodeCommand.find();
  private final Process process = command.start("launch", "--from-stdin");
  private final String secret = UUID.randomUUID().toString();
  /** Null if the process has ended without a response. */
  private final CompletableFuture<String> answer = new CompletableFuture<>();
  /** The output is held back during the start, since it is the message if that fails. */
  private final List<String> held = new ArrayList<>();
  private boolean isPassedOn;

  Process process() { return process; }

  /** Returns the JSON with the addresses. */
  String order(Map<String, Object> options) {
    inBackground("conclave output", this::readOutput);
    process.onExit().thenRun(() -> answer.completeOnTimeout(null, LAST_OUTPUT_SECONDS, TimeUnit.SECONDS));
    try (var server = new ServerSocket(0, 0, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}))) {
      inBackground("conclave port", () -> listen(server));
      send(Json.write(Map.of("options", options, "port", server.getLocalPort(), "secret", secret)));
      Client.prepare();
      if (answer.join() == null) throw failure();
      passOutputOn();
      return answer.join();
    } catch (IOException error) {
      throw new ConclaveException("Stopped", "Cannot listen on 127.0.0.1: " + error, error);
    } finally {
      if (answer.getNow(null) == null) process.destroy();
    }
  }

  private void send(String line) {
    try {
      process.getOutputStream().write((line + "\n").getBytes(UTF_8));
      process.getOutputStream().flush();
    } catch (IOException error) {
      // The process has ended, and its output says why.
    }
  }

  /** Any program can connect, and may then stay silent, so all connections are read side by side. */
  private void listen(ServerSocket server) throws IOException {
    var connections = new ArrayList<Socket>();
    try {
      while (true) {
        Socket connection = server.accept();
        connections.add(connection);
        inBackground("conclave answer", () -> readAnswer(connection));
      }
    } finally {
      for (Socket connection : connections) connection.close();
    }
  }

  private void readAnswer(Socket connection) throws IOException {
    var input = connection.getInputStream();
    if (!Arrays.equals(input.readNBytes(secret.length()), secret.getBytes(UTF_8))) return;
    answer.complete(new String(input.readAllBytes(), UTF_8));
  }

  private void readOutput() throws IOException {
    try (var output = process.inputReader(UTF_8)) {
      for (String line; (line = output.readLine()) != null; ) show(line);
    } finally {
      answer.complete(null);
    }
  }

  private synchronized void show(String line) {
    if (isPassedOn) System.err.println(line);
    else held.add(line);
  }

  private synchronized void passOutputOn() {
    isPassedOn = true;
    held.forEach(System.err::println);
  }

  private synchronized ConclaveException failure() {
    var lines = new ArrayList<>(held.isEmpty() ? List.of("Conclave has exited.") : held);
    lines.addAll(command.tried());
    return new ConclaveException("Stopped", String.join("\n", lines), null);
  }

  private interface Reading {
    void run() throws IOException;
  }

  private static void inBackground(String name, Reading reading) {
    Thread.ofPlatform().daemon().name(name).start(() -> {
      try {
        reading.run();
      } catch (IOException error) {
        // What it reads was closed.
      }
    });
  }
}
