package conclave;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.UUID;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** Unpacks the Conclave in this jar into a folder that is named by its content, and again if files go missing. */
final class RuntimeFiles {
  /** The index has a line with the size and the path of each file, and is written last. */
  private static final String LIST = "files.txt";

  private RuntimeFiles() {}

  static synchronized Path unpackInto(Path cache) throws IOException {
    try (var digest = RuntimeFiles.class.getResourceAsStream("runtime.sha256")) {
      Path folder = cache.resolve("runtime-" + new String(digest.readNBytes(16), UTF_8));
      if (!isWhole(folder)) unpack(folder);
      return folder;
    }
  }

  /** Cleaners delete single files, such as those that nobody has read for some days. */
  private static boolean isWhole(Path folder) {
    try {
      var lines = Files.readAllLines(folder.resolve(LIST));
      for (String line : lines) {
        String[] parts = line.split(" ", 2);
        if (parts.length < 2 || !parts[0].equals(Long.toString(Files.size(folder.resolve(parts[1]))))) return false;
      }
      return !lines.isEmpty();
    } catch (IOException error) {
      return false;
    }
  }

  private static void unpack(Path folder) throws IOException {
    var list = new StringBuilder();
    try (var zip = new ZipInputStream(RuntimeFiles.class.getResourceAsStream("runtime.zip"))) {
      for (ZipEntry entry; (entry = zip.getNextEntry()) != null; ) {
        if (entry.isDirectory()) continue;
        long size = place(zip, folder.resolve(entry.getName()), entry.getName().startsWith("bin/"));
        list.append(size).append(' ').append(entry.getName()).append('\n');
      }
    }
    place(new ByteArrayInputStream(list.toString().getBytes(UTF_8)), folder.resolve(LIST), false);
  }

  /** The file appears whole or not at all, also when several JVMs unpack at once. Returns its size. */
  private static long place(InputStream content, Path file, boolean isProgram) throws IOException {
    if (!Files.isDirectory(file.getParent())) Files.createDirectories(file.getParent());
    Path draft = file.resolveSibling("unpacking-" + UUID.randomUUID());
    try {
      long size = Files.copy(content, draft);
      if (isProgram) draft.toFile().setExecutable(true);
      try {
        Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
      } catch (IOException error) {
        // Windows does not replace a file that is in use.
        if (!Files.isRegularFile(file) || Files.size(file) != size) throw error;
      }
      return size;
    } finally {
      draft.toFile().delete();
    }
  }
}
