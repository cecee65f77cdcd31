package io.stillpoint.modulepath;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compiles and runs src/test/resources/application as a named module. Its module path consists of
 * the unmodified jars that Maven resolves for the engine and the SQLite backend.
 */
@Tag("RT-9")
class ModulePathIT {
  private static final String APPLICATION = "io.stillpoint.check";
  private static final Path DESCRIPTOR = Path.of("src/test/resources/application/module-info.java");
  private static final Path SOURCE = DESCRIPTOR.resolveSibling("check/Check.java");

  /** An import from the engine or the backend. The group is the package. */
  private static final Pattern IMPORT =
      Pattern.compile("import (io\\.stillpoint\\.(?:engine|sqlite)[a-z.]*)\\.[A-Z]");

  @TempDir Path folder;
  private final StringWriter diagnostics = new StringWriter();

  @Test
  void servesRequestsWithoutOsgi() throws Exception {
    assertEquals(0, compile(componentExports()), diagnostics::toString);
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(componentExports());
    command.add("--module-path=" + dependencies() + File.pathSeparator + folder.resolve("classes"));
    command.add("--module=" + APPLICATION + "/check.Check");
    command.add(folder.resolve("tables.db").toString());
    Path log = folder.resolve("out");
    Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      assertTrue(process.waitFor(2, TimeUnit.MINUTES), "the application timed out");
    } finally {
      process.destroyForcibly();
    }
    String output = Files.readString(log);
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

  @Test
  void hidesInternalPackages() throws IOException {
    assertNotEquals(0, compile(List.of("-XDrawDiagnostics")));
    assertTrue(diagnostics.toString().contains("not.exported"), diagnostics::toString);
  }

  /**
   * Returns the options that let the application construct the components, which Declarative
   * Services does in a server. Their packages are not exported.
   */
  private static List<String> componentExports() throws IOException {
    Map<String, String> modules = new HashMap<>();
    Path[] jars =
        Stream.of(dependencies().split(File.pathSeparator)).map(Path::of).toArray(Path[]::new);
    for (ModuleReference module : ModuleFinder.of(jars).findAll()) {
      module.descriptor().packages().forEach(name -> modules.put(name, module.descriptor().name()));
    }
    return IMPORT
        .matcher(Files.readString(SOURCE))
        .results()
        .map(match -> match.group(1))
        .distinct()
        .map(name -> "--add-exports=" + modules.get(name) + "/" + name + "=" + APPLICATION)
        .toList();
  }

  private static String dependencies() throws IOException {
    return Files.readString(Path.of("target/module-path.txt"));
  }

  /** Returns the compiler's exit status. */
  private int compile(List<String> options) throws IOException {
    List<String> arguments = new ArrayList<>(options);
    arguments.addAll(List.of("--module-path", dependencies()));
    // The default is the class path of this test.
    arguments.addAll(List.of("--class-path", folder.toString()));
    arguments.addAll(List.of("-d", folder.resolve("classes").toString()));
    arguments.addAll(List.of(DESCRIPTOR.toString(), SOURCE.toString()));
    PrintWriter out = new PrintWriter(diagnostics, true);
    return ToolProvider.findFirst("javac")
        .orElseThrow()
        .run(out, out, arguments.toArray(String[]::new));
  }
}
