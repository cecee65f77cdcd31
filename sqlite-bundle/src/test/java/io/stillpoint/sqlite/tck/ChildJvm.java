package io.stillpoint.sqlite.tck;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Runs a Java process on the test class path, preceded by the current mutant's classes, if any. */
final class ChildJvm {
  private static final long TIMEOUT_SECONDS = 60;

  private ChildJvm() {}

  /** Returns the value for the {@code -cp} option. */
  static String classPath() {
    return mutantClasses().map(folder -> folder + File.pathSeparator).orElse("")
        + System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
  }

  /** The mutant runner names its classes in the context class loader. */
  private static Optional<Path> mutantClasses() {
    return Thread.currentThread().getContextClassLoader() instanceof URLClassLoader mutant
        ? Optional.of(Path.of(URI.create(mutant.getURLs()[0].toString())))
        : Optional.empty();
  }

  /**
   * Runs a main class to completion and returns its standard output.
   *
   * @throws AssertionError if it fails or does not exit within a minute
   */
  static String run(Class<?> main, Map<String, String> environment, String... arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    Integer writerSeconds = Integer.getInteger("stillpoint.tck.writerSeconds");
    if (writerSeconds != null) {
      command.add("-Dstillpoint.tck.writerSeconds=" + writerSeconds);
    }
    String results = System.getProperty("stillpoint.tck.results");
    if (results != null && mutantClasses().isEmpty()) {
      // Include the child's contract results in the report.
      command.add("-Dstillpoint.tck.results=" + results);
    }
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
    command.addAll(List.of("-cp", classPath(), main.getName()));
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().putAll(environment);
    builder.redirectError(ProcessBuilder.Redirect.DISCARD);
    Process child = builder.start();
    try {
      String output = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (!child.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS) || child.exitValue() != 0) {
        throw new AssertionError(main.getName() + " failed with output: " + output);
      }
      return output.strip();
    } finally {
      child.destroyForcibly();
    }
  }
}
