package io.stillpoint.system.interop;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Locates and runs the programs that the interoperability tests use. */
public final class Programs {
  private Programs() {}

  /** Finds a program on the {@code PATH} or in {@code /usr/sbin}, or fails the test. */
  public static Path require(String name, String debianPackage) {
    return find(name)
        .orElseThrow(() ->
            new AssertionError(
                "Cannot find " + name + ". Install the Debian package " + debianPackage + "."));
  }

  /**
   * Runs a program and returns its output. Fails with that output unless it succeeds within five
   * minutes.
   */
  public static String run(ProcessBuilder builder) throws Exception {
    Path log = Files.createTempFile("program", ".log");
    Process process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      boolean ended = process.waitFor(5, TimeUnit.MINUTES);
      String output = Files.readString(log);
      String program = builder.command().get(0);
      assertTrue(ended, program + " has not ended after five minutes:\n" + output);
      assertTrue(process.exitValue() == 0, program + " failed:\n" + output);
      return output;
    } finally {
      kill(process);
      Files.delete(log);
    }
  }

  /**
   * Installs packages from conda-forge into an environment, unless that already has the program.
   */
  public static void install(Path environment, String program, String... packages)
      throws Exception {
    if (!Files.isExecutable(environment.resolve("bin").resolve(program))) {
      ProcessBuilder builder =
          new ProcessBuilder("micromamba", "create", "-y", "-p", environment.toString());
      builder.command().addAll(List.of("--override-channels", "-c", "conda-forge"));
      builder.command().addAll(List.of(packages));
      run(builder);
    }
  }

  static void kill(Process process) {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly().onExit().join();
  }

  static Optional<Path> find(String name) {
    return Stream.concat(
            Stream.of(System.getenv("PATH").split(File.pathSeparator)), Stream.of("/usr/sbin"))
        .map(directory -> Path.of(directory, name))
        .filter(Files::isExecutable)
        .findFirst();
  }
}
