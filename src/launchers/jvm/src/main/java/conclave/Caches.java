package conclave;

import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The folders into which the jar may unpack itself. Code runs from there, so no other user may be able to write it. */
final class Caches {
  private static final boolean IS_UNIX = FileSystems.getDefault().supportedFileAttributeViews().contains("unix");
  private static final int WRITABLE_BY_ALL = 02;
  /** In such a folder, as in /tmp, only the owner of an entry can replace it. */
  private static final int STICKY = 01000;

  private static Path forThisJvm;

  interface Opener {
    Path open() throws IOException;
  }

  record Cache(String name, Opener opener) {
    Path open() throws IOException { return opener.open(); }
  }

  private Caches() {}

  static List<Cache> inOrder() {
    var caches = new ArrayList<Cache>();
    String named = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
    if (!named.isEmpty()) caches.add(new Cache(named, () -> own(Path.of(named, "conclave"))));
    // For a user without an account, Java's home is "?".
    Stream.of(System.getProperty("user.home", ""), System.getenv().getOrDefault("HOME", "")).distinct()
        .filter(home -> new File(home).isAbsolute())
        .forEach(home -> caches.add(new Cache(home, () -> own(Path.of(home, ".cache", "conclave")))));
    String temporary = System.getProperty("java.io.tmpdir");
    caches.add(new Cache(temporary, () -> own(Path.of(temporary, "conclave-cache-" + userName()))));
    caches.add(new Cache(temporary, () -> forThisJvm(Path.of(temporary))));
    return caches;
  }

  /** Creates the folder if it is missing. */
  private static Path own(Path folder) throws IOException {
    if (!IS_UNIX) return Files.createDirectories(folder).toAbsolutePath();
    if (!Files.isDirectory(folder)) {
      var forOwner = PosixFilePermissions.fromString("rwx------");
      Files.createDirectories(folder, PosixFilePermissions.asFileAttribute(forOwner));
    }
    Path real = folder.toRealPath();
    var trusted = List.of(user(), Files.getOwner(real.getRoot()));
    for (Path each = real; each != null; each = each.getParent()) {
      int mode = (Integer) Files.getAttribute(each, "unix:mode");
      boolean isOpen = (mode & WRITABLE_BY_ALL) != 0 && (each.equals(real) || (mode & STICKY) == 0);
      if (isOpen || !trusted.contains(Files.getOwner(each))) throw new IOException("another user can change " + each);
    }
    return real;
  }

  /** In a container, the user may have a number but no name. */
  private static UserPrincipal user() throws IOException {
    Path process = Path.of("/proc/self");
    if (Files.exists(process)) return Files.getOwner(process);
    var users = process.getFileSystem().getUserPrincipalLookupService();
    return users.lookupPrincipalByName(System.getProperty("user.name"));
  }

  private static String userName() throws IOException {
    return (IS_UNIX ? user().getName() : System.getProperty("user.name")).replaceAll("\\W", "_");
  }

  /** Nobody can guess its name. If a cleaner has removed it, somebody may have taken that name since. */
  private static synchronized Path forThisJvm(Path temporary) throws IOException {
    if (forThisJvm == null || !Files.isDirectory(forThisJvm) || IS_UNIX && !Files.getOwner(forThisJvm).equals(user())) {
      Path folder = Files.createTempDirectory(temporary, "conclave-").toAbsolutePath();
      Runtime.getRuntime().addShutdownHook(new Thread(() -> remove(folder)));
      forThisJvm = folder;
    }
    return forThisJvm;
  }

  private static void remove(Path folder) {
    try (var files = Files.walk(folder)) {
      files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
    } catch (IOException error) {
      // It is gone already.
    }
  }
}
