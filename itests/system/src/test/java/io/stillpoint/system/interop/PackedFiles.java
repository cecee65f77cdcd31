package io.stillpoint.system.interop;

import java.nio.file.Path;
import java.util.Map;

/** Packs the built archive as a release does, and runs commands as on a machine without Java. */
final class PackedFiles {
  private static final String ROOT = System.getProperty("stillpoint.root");

  private static final String PACK =
      """
      "$1"/runtime/distribution/pack "$1"/runtime/launcher/target/stillpoint-*.tar.gz .
      mkdir path
      ln -s /usr/bin/* path
      ln -sf $(command -v bash sh node npm npx) path
      rm -f path/java
      """;

  private final Path folder;

  PackedFiles(Path folder) throws Exception {
    this.folder = folder;
    var builder = new ProcessBuilder("bash", "-ec", PACK, "bash", ROOT).directory(folder.toFile());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    Programs.run(builder);
  }

  Map<String, String> environmentWithoutJava() {
    return Map.of("PATH", folder + "/path", "JAVA_HOME", "", "STILLPOINT_CLASS_CACHE", "off");
  }

  /** Runs a script, in which {@code $packed} has the files and {@code $root} is the checkout. */
  String run(Path directory, String script) throws Exception {
    var builder = new ProcessBuilder("bash", "-ec", script).directory(directory.toFile());
    builder.environment().putAll(environmentWithoutJava());
    builder
        .environment()
        .putAll(Map.of("packed", folder.toString(), "root", ROOT, "NO_COLOR", "1"));
    return Programs.run(builder);
  }

  /** Removes the links to programs, about each of which JUnit's cleanup would warn. */
  void removeLinks() throws Exception {
    run(folder, "rm -r path");
  }
}
