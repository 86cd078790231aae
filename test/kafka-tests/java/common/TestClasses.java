package standin;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.Opcodes;

/** Finds the test classes of a jar that start a cluster. It reads their bytes, since not every class can be loaded. */
final class TestClasses {
  private static final Pattern STARTS_CLUSTER = Pattern.compile(
      "test/api/Cluster(Test|Template)|KafkaClusterTestKit|QuorumTestHarness|Embedded(KafkaCluster|Connect)");

  private TestClasses() {}

  static List<String> in(String path) throws IOException {
    List<String> names = new ArrayList<>();
    try (JarFile jar = new JarFile(path)) {
      for (JarEntry entry : Collections.list(jar.entries())) {
        if (!entry.getName().endsWith("Test.class")) continue;
        ClassReader type = new ClassReader(jar.getInputStream(entry));
        boolean isAbstract = (type.getAccess() & Opcodes.ACC_ABSTRACT) != 0;
        if (!isAbstract && startsCluster(jar, type.getClassName())) names.add(type.getClassName().replace('/', '.'));
      }
    }
    return names;
  }

  private static boolean startsCluster(JarFile jar, String name) throws IOException {
    JarEntry entry = jar.getJarEntry(name + ".class");
    if (entry == null) return false;
    byte[] bytes = jar.getInputStream(entry).readAllBytes();
    return STARTS_CLUSTER.matcher(new String(bytes, StandardCharsets.ISO_8859_1)).find()
        || startsCluster(jar, new ClassReader(bytes).getSuperName());
  }
}
