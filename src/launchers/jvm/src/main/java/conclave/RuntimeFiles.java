package conclave;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** Unpacks the Conclave in this jar once, into a folder of the user's cache that is named by its content. */
final class RuntimeFiles {
  private RuntimeFiles() {}

  /** Runs Conclave with the Node in CONCLAVE_NODE, or else that of the jar, or else that on PATH. */
  static List<String> command() throws IOException {
    Path cache = Path.of(variable("XDG_CACHE_HOME", System.getProperty("user.home") + "/.cache"), "conclave");
    Path folder;
    try (var digest = RuntimeFiles.class.getResourceAsStream("runtime.sha256")) {
      folder = cache.resolve("runtime-" + new String(digest.readNBytes(16)));
      if (!Files.isDirectory(folder)) unpack(folder);
    } catch (IOException error) {
      throw new ConclaveException("StorageFailed", error + "; XDG_CACHE_HOME names where Conclave unpacks", error);
    }
    Path own = folder.resolve(System.getProperty("os.name").startsWith("Windows") ? "bin/node.exe" : "bin/node");
    String node = variable("CONCLAVE_NODE", Files.exists(own) ? own.toString() : "node");
    return List.of(node, folder.resolve("dist/src/cli/main.js").toString());
  }

  private static String variable(String name, String otherwise) {
    return System.getenv().getOrDefault(name, "").isEmpty() ? otherwise : System.getenv(name);
  }

  /** The folder appears whole or not at all, also when several JVMs start at once. */
  private static void unpack(Path folder) throws IOException {
    Path draft = Files.createTempDirectory(Files.createDirectories(folder.getParent()), "unpacking-");
    try (var zip = new ZipInputStream(RuntimeFiles.class.getResourceAsStream("runtime.zip"))) {
      for (ZipEntry entry; (entry = zip.getNextEntry()) != null; ) {
        if (entry.isDirectory()) continue;
        Path file = draft.resolve(entry.getName());
        Files.createDirectories(file.getParent());
        Files.copy(zip, file);
        if (entry.getName().startsWith("bin/")) file.toFile().setExecutable(true);
      }
      Files.move(draft, folder, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException error) {
      try (var files = Files.walk(draft)) {
        files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
      }
      if (!Files.isDirectory(folder)) throw error;
    }
  }
}
