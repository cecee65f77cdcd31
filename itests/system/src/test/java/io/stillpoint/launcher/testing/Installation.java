package io.stillpoint.launcher.testing;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.support.concurrent.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Runs the real bin/stillpoint against the built distribution, optionally with {@link FakeBundle}
 * stubs.
 */
public final class Installation implements AutoCloseable {
  /** System property with the path of the built distribution. */
  private static final String DISTRIBUTION = "stillpoint.distribution";

  /** JVM options that reduce the CPU cost of short-lived servers. */
  private static final String FAST_START_OPTIONS =
      "-XX:TieredStopAtLevel=1 " + System.getProperty("stillpoint.agent", "");

  private final Path script;
  private final Path home;
  private final Path folder;
  private final Map<String, String> environment = new HashMap<>();
  private final List<StillpointProcess> started = new ArrayList<>();

  private Installation(Path script, Path home, Path folder) {
    this.script = script;
    this.home = home;
    this.folder = folder;
    environment.put("STILLPOINT_JAVA_OPTS", FAST_START_OPTIONS);
    environment.put("STILLPOINT_WARM_UP", "0");
  }

  public static Path distribution() throws IOException {
    return Path.of(System.getProperty(DISTRIBUTION)).toRealPath();
  }

  /**
   * Creates an installation with the real console and stubs for the home instance, engine and
   * endpoint.
   *
   * @param folder an empty working directory
   */
  public static Installation in(Path folder) throws IOException {
    Path built = distribution();
    Path home = folder.resolve("installation");
    copy(built, home, "bundles/1-framework", ".*");
    copy(built, home, "bundles/3-engine", "stillpoint-(api|format|plugins)\\.jar");
    copy(built, home, "bundles/4-entrances", "stillpoint-console.jar");
    FakeBundle.writeWithoutComponents(
        home.resolve("bundles/3-engine/stillpoint-engine.jar"),
        built.resolve("bundles/3-engine/stillpoint-engine.jar"));
    Path root = built.resolve("../../../..").normalize();
    Installation installation = new Installation(root.resolve("bin/stillpoint"), home, folder);
    installation.environment.put(
        "STILLPOINT_JAVA_OPTS", FAST_START_OPTIONS + " -Dstillpoint.home=" + home);
    installation.bundle("home", Map.of(FakeBundle.HOME, FakeBundle.SERVING));
    installation.bundle("engine", Map.of(FakeBundle.ENGINE, FakeBundle.OPEN));
    installation.bundle("endpoint", Map.of(FakeBundle.ENDPOINT, FakeBundle.LISTENING));
    return installation;
  }

  /**
   * Uses the built distribution unchanged.
   *
   * @param folder the working directory
   */
  public static Installation built(Path folder) throws IOException {
    Path built = distribution();
    Path root = built.resolve("../../../..").normalize();
    return new Installation(root.resolve("bin/stillpoint"), built, folder);
  }

  /**
   * Copies the built distribution, so that a test can replace its jars.
   *
   * @param folder an empty working directory
   */
  public static Installation copied(Path folder) throws IOException {
    Path home = folder.resolve("installation");
    try (Stream<Path> parts = Files.list(distribution().resolve("bundles"))) {
      for (Path part : parts.toList()) {
        copy(distribution(), home, "bundles/" + part.getFileName(), ".*");
      }
    }
    Installation installation = new Installation(built(folder).script, home, folder);
    installation.environment.put(
        "STILLPOINT_JAVA_OPTS", FAST_START_OPTIONS + " -Dstillpoint.home=" + home);
    return installation;
  }

  private static void copy(Path built, Path home, String part, String names) throws IOException {
    Path to = Files.createDirectories(home.resolve(part));
    try (Stream<Path> jars = Files.list(built.resolve(part))) {
      for (Path jar : jars.toList()) {
        if (jar.getFileName().toString().matches(names)) {
          Files.copy(jar, to.resolve(jar.getFileName()));
        }
      }
    }
  }

  /** Adds a fake bundle, or replaces one of the same name. */
  public Installation bundle(String name, Map<String, String> headers) throws IOException {
    return bundle("5-fakes", name, headers);
  }

  /** Adds a fake bundle to a {@code <start level>-<topic>} folder. */
  public Installation bundle(String part, String name, Map<String, String> headers)
      throws IOException {
    Path jar = home.resolve("bundles").resolve(part).resolve("fake-" + name + ".jar");
    FakeBundle.write(jar, headers);
    return this;
  }

  /** Sets an environment variable for subsequent processes. */
  public Installation environment(String name, String value) {
    environment.put(name, value);
    return this;
  }

  public Path script() {
    return script;
  }

  public Path folder() {
    return folder;
  }

  /** Starts bin/stillpoint. */
  public StillpointProcess start(String... args) throws IOException {
    return startAs(List.of(), args);
  }

  /** Runs any command line in the folder. */
  public StillpointProcess run(List<String> command) throws IOException {
    StillpointProcess process = StillpointProcess.start(folder, environment, command);
    started.add(process);
    return process;
  }

  /** Starts bin/stillpoint through a wrapper command such as setpriv. */
  public StillpointProcess startAs(List<String> prefix, String... args) throws IOException {
    List<String> command = new ArrayList<>(prefix);
    command.add(script.toString());
    command.addAll(List.of(args));
    return run(command);
  }

  /**
   * Lets root start bin/stillpoint as the user nobody. Skips the test if that user cannot reach the
   * script, as in a checkout under root's home.
   */
  public StillpointProcess startAsNobody(String... args) throws IOException, InterruptedException {
    List<String> asNobody = List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups");
    List<String> probe = new ArrayList<>(asNobody);
    probe.addAll(List.of("test", "-r", script.toString()));
    assumeTrue(run(probe).awaitExit() == 0, "other users cannot read " + script);
    return startAs(asNobody, args);
  }

  /** Starts a server and waits until it serves. */
  public StillpointProcess serve(String... args) throws IOException, InterruptedException {
    StillpointProcess server = start(args);
    server.awaitLine("serves DynamoDB requests");
    return server;
  }

  /** Repeats a command until its output contains a text, and returns that run. */
  public StillpointProcess awaitShown(String data, String command, String wanted)
      throws IOException, InterruptedException {
    Deadline deadline = Deadline.after(Duration.ofMinutes(1));
    while (true) {
      StillpointProcess shown = start("exec", command, "--data", data);
      int unused = shown.awaitExit();
      if (shown.transcript().contains(wanted)) {
        return shown;
      } else if (deadline.hasPassed() || !Wait.pause(Duration.ofMillis(100))) {
        throw new AssertionError("timed out waiting for '" + wanted + "'; " + shown.transcript());
      }
    }
  }

  /** Kills the remaining processes. */
  @Override
  public void close() {
    started.forEach(StillpointProcess::kill);
  }
}
