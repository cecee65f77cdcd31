package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.fixtures.postgres.Ports;
import io.stillpoint.launcher.error.LaunchException;
import io.stillpoint.launcher.shell.GogoSyntax;
import io.stillpoint.launcher.shell.LocalServer;
import io.stillpoint.launcher.shell.ShellClient;
import io.stillpoint.system.Waits;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs {@code bin/stillpoint} as a child process that keeps its port across restarts. The script
 * execs the JVM, so signals reach the server directly.
 */
public final class ServerProcess implements AutoCloseable {
  /** A server that is still starting says why in its output, which the failure includes. */
  private static final long START_SECONDS = 180;

  /** Outlasts the wait of a server for a stuck bundle. */
  private static final long STOP_SECONDS = 60;

  private static final long DUMP_SECONDS = 5;

  /** Prefix of the banner line that shows the endpoint. */
  private static final String BANNER_PREFIX = "  endpoint  ";

  /** Prefix of the last line of a thread dump. */
  private static final String DUMP_END_PREFIX = "JNI global refs";

  private Path data;

  /** If not empty, these take the place of {@code --data}. */
  private List<String> options = List.of();

  private final int port;
  private final List<String> prefix;
  private final Map<String, String> environment;
  private final List<String> outputLines = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Void> dumped = new CompletableFuture<>();
  private Process process;
  private Path root = Path.of(System.getProperty("stillpoint.root"));
  private boolean cachesClasses = true;

  /** Recognizes the line of output for which a start waits. */
  private Predicate<String> awaited = line -> line.startsWith(BANNER_PREFIX);

  private ServerProcess(Path data, int port, List<String> prefix, Map<String, String> environment) {
    this.data = data;
    this.port = port;
    this.prefix = List.copyOf(prefix);
    this.environment = Map.copyOf(environment);
  }

  /** Starts a server on a free port and waits for its startup banner. */
  public static ServerProcess start(Path data) throws IOException, InterruptedException {
    return start(data, List.of(), Map.of());
  }

  /**
   * Starts a server with a custom configuration.
   *
   * @param files the lines of each file in {@code etc/}, keyed by file name
   */
  public static ServerProcess start(Path data, Map<String, List<String>> files)
      throws IOException, InterruptedException {
    return start(data, files, Map.of());
  }

  /** Starts a server with a custom configuration and additional environment variables. */
  static ServerProcess start(
      Path data, Map<String, List<String>> files, Map<String, String> environment)
      throws IOException, InterruptedException {
    Path etc = Files.createDirectories(data.resolve("etc"));
    for (Map.Entry<String, List<String>> file : files.entrySet()) {
      Files.write(etc.resolve(file.getKey()), file.getValue());
    }
    return start(data, List.of(), environment);
  }

  /**
   * Starts a server through a wrapper command.
   *
   * @param prefix a command that execs its remaining arguments
   * @param environment additional environment variables
   */
  public static ServerProcess start(Path data, List<String> prefix, Map<String, String> environment)
      throws IOException, InterruptedException {
    ServerProcess server = new ServerProcess(data, freePort(), prefix, environment);
    server.start();
    return server;
  }

  /** Returns a server whose endpoint is known before {@link #start()}. */
  static ServerProcess unstarted(Path data) throws IOException {
    return unstarted(data, Map.of());
  }

  static ServerProcess unstarted(Path data, Map<String, String> environment) throws IOException {
    return new ServerProcess(data, freePort(), List.of(), environment);
  }

  /** Chooses the build for later starts. */
  ServerProcess use(Build build) {
    root = build.root();
    // Caching starts a server of its own, which could outlive a temporary build.
    cachesClasses = build.equals(Build.current());
    return this;
  }

  /** Starts this server with more options, and waits for a text in place of the banner. */
  void startUntil(String text, String... more) throws IOException, InterruptedException {
    options = Stream.concat(Stream.of("--data=" + data), Stream.of(more)).toList();
    awaited = line -> line.contains(text) || line.startsWith(BANNER_PREFIX);
    start();
    assertTrue(output().contains(text), this::output);
  }

  /** Starts a server that cannot become ready, and waits until it prints the reason. */
  static ServerProcess startUntil(Path data, String reason, String option) throws Exception {
    ServerProcess server = new ServerProcess(data, freePort(), List.of(), Map.of());
    server.options = List.of("--data=" + data, option);
    server.awaited = line -> line.contains(reason);
    server.start();
    return server;
  }

  /** Starts a server, and waits for a line of its output in place of the banner. */
  static ServerProcess startUntil(
      Path data, Map<String, String> environment, Predicate<String> line) throws Exception {
    ServerProcess server = new ServerProcess(data, freePort(), List.of(), environment);
    server.awaited = line;
    server.start();
    return server;
  }

  /**
   * Returns the environment of a process whose clock is wrong, or none without libfaketime.
   *
   * @param offset seconds with a sign, or with a unit as in {@code -25h}
   */
  static Map<String, String> withClockOffset(String offset) throws IOException {
    try (Stream<Path> folders = Files.list(Path.of("/usr/lib"))) {
      return folders
          .map(folder -> folder.resolve("faketime/libfaketimeMT.so.1"))
          .filter(Files::exists)
          .findFirst()
          .map(library ->
              Map.of(
                  "LD_PRELOAD",
                  library.toString(),
                  "FAKETIME",
                  offset,
                  "FAKETIME_DONT_FAKE_MONOTONIC",
                  "1",
                  "FAKETIME_FORCE_MONOTONIC_FIX",
                  "0"))
          .orElse(Map.of());
    }
  }

  /** Returns a port that stays free while a server is starting or stopped. */
  public static int freePort() throws IOException {
    return Ports.free();
  }

  public URI endpoint() {
    return URI.create("http://127.0.0.1:" + port);
  }

  /** Returns the output of all runs so far. */
  public String output() {
    return String.join("\n", outputLines);
  }

  /** Returns the ID of the current process. */
  public long pid() {
    return process.pid();
  }

  /**
   * Starts or restarts the server on the same folder and port.
   *
   * @throws AssertionError if it exits, or with a thread dump if it does not start in time
   */
  void start() throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(prefix);
    command.addAll(options.isEmpty() ? script() : script().subList(0, 1));
    command.addAll(options);
    command.addAll(List.of("--port", Integer.toString(port)));
    ProcessBuilder builder = builder(command);
    builder
        .environment()
        .put(
            "STILLPOINT_JAVA_OPTS",
            "-Xms112m -Xmx512m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC "
                + System.getProperty("stillpoint.agent", ""));
    builder.environment().put("STILLPOINT_DRAIN", "0");
    builder.environment().put("STILLPOINT_WARM_UP", "0");
    if (!cachesClasses) {
      builder.environment().put("STILLPOINT_CLASS_CACHE", "off");
    }
    builder.environment().putAll(environment);
    Process started = builder.start();
    process = started;
    CompletableFuture<Boolean> serving = new CompletableFuture<>();
    Thread reader = new Thread(() -> read(started, serving), "server-output");
    reader.setDaemon(true);
    reader.start();
    boolean serves;
    try {
      serves = serving.get(START_SECONDS, TimeUnit.SECONDS);
    } catch (TimeoutException | ExecutionException e) {
      dumpThreads();
      close();
      throw new AssertionError(
          "the server did not start within " + START_SECONDS + " s; output: " + output(), e);
    }
    if (!serves) {
      int status = awaitExit();
      throw new AssertionError(
          "the server ended with status " + status + " during startup; output: " + output());
    }
  }

  /** Starts a stopped server's replacement, on the same port and with the same environment. */
  void startOn(Path newFolder) throws IOException, InterruptedException {
    data = newFolder;
    start();
  }

  private void read(Process from, CompletableFuture<Boolean> serving) {
    try (BufferedReader lines =
        new BufferedReader(new InputStreamReader(from.getInputStream(), StandardCharsets.UTF_8))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        outputLines.add(line);
        if (awaited.test(line)) {
          serving.complete(true);
        } else if (line.startsWith(DUMP_END_PREFIX)) {
          dumped.complete(null);
        }
      }
    } catch (IOException e) {
      // Killing the process closes the stream during a read.
      outputLines.add(e.toString());
    } finally {
      serving.complete(false);
    }
  }

  /** Requests a thread dump, to show where startup is stuck. */
  private void dumpThreads() throws IOException, InterruptedException {
    signal("QUIT");
    dumped.completeOnTimeout(null, DUMP_SECONDS, TimeUnit.SECONDS).join();
  }

  /** Sends a signal, such as STOP or CONT. */
  void signal(String name) throws IOException, InterruptedException {
    new ProcessBuilder("kill", "-" + name, Long.toString(process.pid())).start().waitFor();
  }

  /**
   * Runs a shell command and returns its exit status on the first line, followed by its output. As
   * for {@code bin/stillpoint}, a single word is a whole command line.
   */
  public String shell(String... words) {
    String line =
        words.length == 1
            ? words[0]
            : Stream.of(words).map(GogoSyntax::quote).collect(Collectors.joining(" "));
    return exec(new LocalServer(data), line);
  }

  /** Runs the launcher's client in this JVM, which saves starting one for each command. */
  static String exec(LocalServer server, String line) {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    try {
      int status = ShellClient.exec(server, line, output, output);
      return status + "\n" + output.toString(StandardCharsets.UTF_8);
    } catch (LaunchException e) {
      return e.status().code() + "\n" + output.toString(StandardCharsets.UTF_8) + e.getMessage();
    }
  }

  /** Stops the server with {@code bin/stillpoint stop}. */
  public void stopThroughScript() throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(script());
    command.add("stop");
    Process client = builder(command).start();
    String result = new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, client.waitFor(), result);
  }

  /**
   * Runs a shell command and returns its output.
   *
   * @throws AssertionError if the command fails
   */
  public String command(String... words) {
    String result = shell(words);
    assertTrue(
        result.startsWith("0\n"),
        () -> String.join(" ", words) + ": " + result + "The server printed:\n" + output());
    return result.substring(2);
  }

  /** Waits until an instance serves. A starting server waits only for its home instance. */
  public void awaitServing(String instance) throws Exception {
    Workloads.await(
        instance + " is serving",
        () ->
            command("backend:list")
                .lines()
                .anyMatch(row -> row.startsWith(instance + " ") && row.contains("SERVING")));
  }

  /** Waits until no health check fails or warns. Some warnings outlast their cause by a minute. */
  void awaitHealthy() throws Exception {
    awaitOutput("health:check", "(?s)\\A0\n(?!.*WARN)");
  }

  private List<String> script() {
    return List.of(root.resolve("bin/stillpoint").toString(), "--data", data.toString());
  }

  private static ProcessBuilder builder(List<String> command) {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    return builder;
  }

  /** Sends SIGKILL and waits for the process to exit. */
  void kill() throws InterruptedException {
    process.destroyForcibly();
    awaitExit();
  }

  /** Sends SIGTERM and returns the exit status. */
  public int stop() throws InterruptedException {
    process.destroy();
    return awaitExit();
  }

  private int awaitExit() throws InterruptedException {
    assertTrue(
        process.waitFor(STOP_SECONDS, TimeUnit.SECONDS),
        () -> "the server did not exit within " + STOP_SECONDS + " s; output: " + output());
    return process.exitValue();
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().orTimeout(STOP_SECONDS, TimeUnit.SECONDS).join();
  }

  /** Starts a server with options of its own, which choose its data folder. */
  public static ServerProcess startWith(String... options) throws Exception {
    ServerProcess server = new ServerProcess(Path.of(""), freePort(), List.of(), Map.of());
    server.options = List.of(options);
    server.start();
    server.data = Path.of(server.awaitOutput("  data +(\\S+)"));
    return server;
  }

  /** Waits until the output matches a regular expression, and returns its first group. */
  public String awaitOutput(String regex) throws Exception {
    Pattern pattern = Pattern.compile(regex);
    Workloads.await(regex, () -> pattern.matcher(output()).find());
    return pattern.matcher(output()).results().findFirst().orElseThrow().group(1);
  }

  public Path data() {
    return data;
  }

  /**
   * Repeats a command until its exit status and output contain a match, for two minutes at most.
   */
  void awaitOutput(String command, String regex) throws Exception {
    Pattern pattern = Pattern.compile(regex);
    Waits.forOutput(() -> shell(command), output -> pattern.matcher(output).find());
  }
}
