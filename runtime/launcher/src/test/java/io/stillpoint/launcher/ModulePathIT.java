package io.stillpoint.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.launcher.testing.Installation;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the API, engine and SQLite jars as Java modules without OSGi. The client module is in
 * src/test/resources/module-path.
 */
@Tag("RT-9")
@Timeout(120)
class ModulePathIT {
  @TempDir Path folder;
  private final Path distribution;

  ModulePathIT() throws IOException {
    distribution = Installation.distribution();
  }

  @Test
  void runsOnModulePath() throws Exception {
    Path modules = Files.createDirectory(folder.resolve("modules"));
    for (String bundle :
        List.of(
            "3-engine/stillpoint-api",
            "3-engine/stillpoint-format",
            "3-engine/stillpoint-engine",
            "2-storage/stillpoint-sqlite")) {
      Path jar = bundle(bundle + ".jar");
      Files.copy(jar, modules.resolve(jar.getFileName().toString()));
    }
    extractNestedJar("3-engine/stillpoint-engine.jar", "jackson-core.jar", modules);
    extractNestedJar("3-engine/stillpoint-engine.jar", "caffeine.jar", modules);
    extractNestedJar("2-storage/stillpoint-sqlite.jar", "sqlite-jdbc.jar", modules);
    extractNestedJar("2-storage/stillpoint-sqlite.jar", "backend-support.jar", modules);
    Path logging = distribution.resolve("lib/slf4j-api.jar");
    Files.copy(logging, modules.resolve("slf4j-api.jar"));

    Path program = compile(modules);
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--module-path",
                modules + File.pathSeparator + program,
                // Automatic modules declare no dependencies, so add the libraries explicitly.
                "--add-modules",
                "ALL-MODULE-PATH",
                "--module",
                "io.stillpoint.check/check.Check",
                folder.resolve("tables.db").toString())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("out").toFile())
            .start();
    try {
      assertTrue(process.waitFor(60, TimeUnit.SECONDS), "the program timed out");
    } finally {
      process.destroyForcibly();
    }
    String output = Files.readString(folder.resolve("out"));
    assertEquals(0, process.exitValue(), output);
    for (String expected :
        List.of(
            "module io.stillpoint.api",
            "module io.stillpoint.engine",
            "module io.stillpoint.sqlite",
            "\"Year\":{\"N\":\"1965\"}",
            "snapshot Music")) {
      assertTrue(output.contains(expected), () -> "no '" + expected + "' in " + output);
    }
  }

  private Path bundle(String name) {
    return distribution.resolve("bundles").resolve(name);
  }

  /** Extracts an embedded library, since the module system does not read nested jars. */
  private void extractNestedJar(String bundle, String nested, Path modules) throws Exception {
    try (FileSystem jar = FileSystems.newFileSystem(bundle(bundle));
        InputStream in = Files.newInputStream(jar.getPath("lib", nested))) {
      Files.copy(in, modules.resolve(nested));
    }
  }

  private Path compile(Path modules) throws Exception {
    Path sources = Path.of(ModulePathIT.class.getResource("/module-path").toURI());
    Path classes = folder.resolve("program");
    StringWriter problems = new StringWriter();
    var compiler = ToolProvider.getSystemJavaCompiler();
    try (var files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
      boolean compiled =
          compiler
              .getTask(
                  problems,
                  files,
                  null,
                  List.of("--module-path", modules.toString(), "-d", classes.toString()),
                  null,
                  files.getJavaFileObjects(
                      sources.resolve("module-info.java"), sources.resolve("check/Check.java")))
              .call();
      assertTrue(compiled, problems::toString);
    }
    return classes;
  }
}
