package conclave;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** A Node and the unpacked Conclave that it runs. {@code tried} says why earlier choices were passed over. */
record NodeCommand(String node, Path folder, List<String> tried) {
  /** The exempt variables describe the network, so they apply to every Node. */
  private static final Pattern FOR_ANOTHER_NODE = Pattern.compile("NODE_(?!EXTRA_CA_CERTS|TLS_|USE_).*");

  /** Takes the Node in CONCLAVE_NODE, or else that of the jar, or else that on PATH. */
  static NodeCommand find() {
    String chosen = System.getenv().getOrDefault("CONCLAVE_NODE", "");
    var tried = new ArrayList<String>();
    Path withoutPrograms = null;
    for (Caches.Cache cache : Caches.inOrder()) {
      Path folder;
      try {
        folder = RuntimeFiles.unpackInto(cache.open());
      } catch (IOException | InvalidPathException error) {
        tried.add("Conclave cannot be unpacked below " + cache.name() + ": " + error);
        continue;
      }
      if (!chosen.isEmpty()) return new NodeCommand(chosen, folder, tried);
      Path own = folder.resolve(Files.exists(folder.resolve("bin/node.exe")) ? "bin/node.exe" : "bin/node");
      if (!Files.exists(own)) return new NodeCommand("node", folder, tried);
      if (Files.isExecutable(own) || own.toFile().setExecutable(true) && Files.isExecutable(own)) {
        return new NodeCommand(runs(own, tried) ? own.toString() : "node", folder, tried);
      }
      tried.add("The jar's Node " + own + " may not be run there, as on a disk that is mounted noexec.");
      if (withoutPrograms == null) withoutPrograms = folder;
    }
    if (withoutPrograms != null) return new NodeCommand("node", withoutPrograms, tried);
    tried.add("Set XDG_CACHE_HOME to a folder of your own.");
    throw new ConclaveException("StorageFailed", String.join("\n", tried), null);
  }

  Process start(String... arguments) {
    var words = new ArrayList<>(List.of(node, folder.resolve("dist/src/cli/main.js").toString()));
    words.addAll(List.of(arguments));
    try {
      return spawn(words, System.getenv().getOrDefault("CONCLAVE_NODE_OPTIONS", ""));
    } catch (IOException error) {
      var lines = new ArrayList<>(tried);
      lines.add((node.equals("node") ? "No usable node was found on PATH: " : "Node does not start: ") + error);
      lines.add("Install Node.js, name one in CONCLAVE_NODE, or use the jar for this platform.");
      throw new ConclaveException("DependencyMissing", String.join("\n", lines), error);
    }
  }

  /** The executable may be for another system or C library. */
  private static boolean runs(Path own, List<String> tried) {
    String problem;
    try {
      Process process = spawn(List.of(own.toString(), "--version"), "");
      process.getOutputStream().close();
      if (process.onExit().join().exitValue() == 0) return true;
      var output = process.getInputStream();
      String said = new String(output.readNBytes(output.available()), Charset.defaultCharset());
      problem = "exit code " + process.exitValue() + " " + said;
    } catch (IOException error) {
      problem = error.getMessage();
    }
    tried.add("The jar's Node " + own + " does not run on this system: " + problem.strip());
    return false;
  }

  private static Process spawn(List<String> words, String nodeOptions) throws IOException {
    var builder = new ProcessBuilder(words).redirectErrorStream(true);
    builder.environment().keySet().removeIf(FOR_ANOTHER_NODE.asMatchPredicate());
    builder.environment().put("NODE_OPTIONS", nodeOptions);
    return builder.start();
  }
}
