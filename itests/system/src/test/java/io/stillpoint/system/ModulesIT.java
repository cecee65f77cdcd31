package io.stillpoint.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the module names and SPI import ranges in the manifests of Stillpoint's bundles. */
class ModulesIT {
  private static final Path BUNDLES =
      Path.of(System.getProperty("stillpoint.distribution"), "bundles");

  private static List<Path> jars() throws IOException {
    try (Stream<Path> files = Files.walk(BUNDLES)) {
      List<Path> jars =
          files
              .filter(file -> file.getFileName().toString().matches("stillpoint-.*\\.jar"))
              .toList();
      assertFalse(jars.isEmpty(), "no Stillpoint bundle in " + BUNDLES);
      return jars;
    }
  }

  /** Returns the version range with which a bundle imports a package. */
  private static String importRange(String bundle, String packageName) throws IOException {
    Path jar = jars().stream().filter(one -> one.endsWith(bundle)).findFirst().orElseThrow();
    try (JarFile file = new JarFile(jar.toFile())) {
      Matcher clause =
          Pattern.compile(Pattern.quote(packageName) + ";version=\"([^\"]+)\"")
              .matcher(file.getManifest().getMainAttributes().getValue("Import-Package"));
      assertTrue(clause.find(), () -> bundle + " does not import " + packageName);
      return clause.group(1);
    }
  }

  @Test
  @Tag("RT-7")
  void providersPinMinorVersionAndConsumersPinMajorVersion() throws Exception {
    for (String backend :
        List.of(
            "stillpoint-sqlite.jar",
            "stillpoint-postgres.jar",
            "stillpoint-mongodb.jar",
            "stillpoint-cassandra.jar")) {
      assertEquals("[1.0,1.1)", importRange(backend, "io.stillpoint.api.storage"), backend);
      assertEquals("[1.0,2)", importRange(backend, "io.stillpoint.api.bytes"), backend);
    }
    assertEquals("[1.0,2)", importRange("stillpoint-http.jar", "io.stillpoint.api.backend"));
  }

  @Test
  @Tag("RT-9")
  void moduleNameEqualsSymbolicName() throws Exception {
    for (Path jar : jars()) {
      try (JarFile file = new JarFile(jar.toFile())) {
        assertEquals(
            file.getManifest().getMainAttributes().getValue("Bundle-SymbolicName"),
            ModuleFinder.of(jar).findAll().iterator().next().descriptor().name(),
            jar.toString());
      }
    }
  }
}
