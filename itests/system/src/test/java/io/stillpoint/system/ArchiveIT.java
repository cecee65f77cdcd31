package io.stillpoint.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the contents of the distribution. {@code ProductionGuideIT} installs and runs it. */
class ArchiveIT {
  private static final Path DISTRIBUTION = Path.of(System.getProperty("stillpoint.distribution"));
  private static final Path NOTICES =
      Path.of(
          System.getProperty("stillpoint.root"), "runtime/launcher/src/main/dist/THIRD-PARTY.md");

  @Test
  void everyThirdPartyJarHasANotice() throws IOException {
    Set<String> jars = new TreeSet<>();
    try (Stream<Path> files = Files.walk(DISTRIBUTION)) {
      for (Path file : files.filter(path -> path.toString().endsWith(".jar")).toList()) {
        jars.add(file.getFileName().toString());
        try (JarFile jar = new JarFile(file.toFile())) {
          jar.stream()
              .filter(entry -> entry.getName().endsWith(".jar"))
              .forEach(entry -> jars.add(Path.of(entry.getName()).getFileName().toString()));
        }
      }
    }
    assertTrue(jars.remove("backend-support.jar"), "nested jars are found");
    jars.remove("server-support.jar");
    jars.removeIf(jar -> jar.startsWith("stillpoint-"));
    Pattern.compile("`([\\w.*-]+)`")
        .matcher(Files.readString(NOTICES))
        .results()
        .forEach(
            name -> jars.removeIf(jar -> jar.matches(name.group(1).replace("*", ".*") + "\\.jar")));
    assertEquals(Set.of(), jars, "jars missing from " + NOTICES);
  }
}
