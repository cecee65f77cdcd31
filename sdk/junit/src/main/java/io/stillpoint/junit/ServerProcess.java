package io.stillpoint.junit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the embedded distribution in a temporary folder. A process keeps the server's libraries,
 * threads and system properties out of the tests' JVM.
 */
final class ServerProcess implements AutoCloseable {
  /** Allows for many parallel starts on a slow machine. */
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private static final long POLL_MILLIS = 5;
  private static final int DELETE_ATTEMPTS = 50;
  private static final Duration DELETE_PAUSE = Duration.ofMillis(100);
  private static final Pattern ANSWER = Pattern.compile("done:(\\S+)\\r?\\n");

  private final Path folder;
  private final Process process;

  private boolean closed;

  private ServerProcess(Path folder, Process process) {
    this.folder = folder;
    this.process = process;
  }

  /**
   * Starts a server, without waiting for it.
   *
   * @throws IllegalStateException if it cannot, after cleaning up
   */
  static ServerProcess start() {
    Path folder = null;
    Process process = null;
    try {
      folder = Files.createTempDirectory("stillpoint-junit-").toAbsolutePath();
      unpack(folder);
      process = launch(folder);
      return new ServerProcess(folder, process);
    } catch (IOException e) {
      var failure = new IllegalStateException("Cannot start Stillpoint: " + e, e);
      try {
        cleanUp(folder, process);
      } catch (IOException cleanup) {
        failure.addSuppressed(cleanup);
      }

      throw failure;
    }
  }

  /** Waits until the server serves, and has loaded a seed. Returns its endpoint. */
  URI open(List<Path> seed) throws IOException, InterruptedException {
    send("open" + seed.stream().map(path -> " " + path.toUri()).collect(Collectors.joining()));
    return awaitAnswer();
  }

  /**
   * Removes what a test has left, and prints the server's warnings. Returns false if the server
   * cannot be used again.
   */
  boolean reset() {
    try {
      System.err.print(available(process.getErrorStream()));
      send("reset");
      awaitAnswer();
      return true;
    } catch (IOException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** The launcher's {@code ChildServer} defines the requests. */
  private void send(String request) throws IOException {
    process.getOutputStream().write((request + "\n").getBytes(UTF_8));
    process.getOutputStream().flush();
  }

  private static Process launch(Path folder) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command(folder)).directory(folder.toFile());
    // Agents, debug ports and access keys in the environment are meant for other processes.
    builder.environment().keySet().removeIf(name -> name.matches("STILLPOINT_.*|.*JAVA_.*OPTIONS"));
    return builder.start();
  }

  private static void unpack(Path folder) throws IOException {
    InputStream archive = ServerProcess.class.getResourceAsStream("server.zip");
    if (archive == null) {
      throw new IOException("server.zip is missing. Build stillpoint-junit with mvn package.");
    }
    // The stream would otherwise inflate the enclosing jar in tiny steps.
    try (var zip = new ZipInputStream(new BufferedInputStream(archive, 1 << 16))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path file = folder.resolve(entry.getName());
        Files.createDirectories(file.getParent());
        Files.copy(zip, file);
      }
    }
  }

  private static List<String> command(Path folder) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    // These favor a quick start, and leave no file outside the folder.
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:MetaspaceSize=96m"));
    command.addAll(List.of("-Xms64m", "-XX:+ExitOnOutOfMemoryError", "-XX:-UsePerfData"));
    command.add("-Djava.io.tmpdir=" + folder);
    command.addAll(List.of("-Dstdout.encoding=UTF-8", "-Dstderr.encoding=UTF-8"));
    command.add("--enable-native-access=ALL-UNNAMED");
    command.add("--sun-misc-unsafe-memory-access=allow");
    command.addAll(List.of("-cp", "lib/*", "io.stillpoint.launcher.ChildServer"));
    return command;
  }

  /** Polls, because a blocking read could be neither interrupted nor limited. */
  private URI awaitAnswer() throws IOException, InterruptedException {
    long start = System.nanoTime();
    StringBuilder output = new StringBuilder();
    StringBuilder messages = new StringBuilder();
    while (true) {
      boolean exited = process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS);
      Matcher answer = ANSWER.matcher(output.append(available(process.getInputStream())));
      // The notes about a seed could fill the pipe, and block the server.
      messages.append(available(process.getErrorStream()));
      if (answer.find()) {
        System.err.print(messages);
        return URI.create(answer.group(1));
      }
      if (exited || System.nanoTime() - start > TIMEOUT.toNanos()) {
        String what = exited ? "has exited" : "is still not ready";
        throw new IOException("the server " + what + ": " + messages);
      }
    }
  }

  private static String available(InputStream stream) throws IOException {
    // On Windows, readNBytes(int) asks for the length of the pipe, which can fail.
    byte[] bytes = new byte[stream.available()];
    return new String(bytes, 0, stream.readNBytes(bytes, 0, bytes.length), UTF_8);
  }

  /** Prints the server's warnings, kills it and deletes its folder. Idempotent. */
  @Override
  public void close() throws IOException {
    if (!closed) {
      closed = true;
      cleanUp(folder, process);
    }
  }

  /** Releases what a start has created so far. */
  private static void cleanUp(@Nullable Path folder, @Nullable Process running) throws IOException {
    if (running != null) {
      try {
        System.err.print(available(running.getErrorStream()));
      } finally {
        kill(running);
      }
    }
    if (folder != null) {
      delete(folder);
    }
  }

  /** Retries, because Windows releases a killed process's files late, as does a virus scanner. */
  private static void delete(Path folder) throws IOException {
    for (int attempt = 1; !Files.notExists(folder); attempt++) {
      try (Stream<Path> paths = Files.walk(folder)) {
        for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(path);
        }
      } catch (IOException | UncheckedIOException e) {
        if (attempt == DELETE_ATTEMPTS) {
          throw e;
        }
        LockSupport.parkNanos(DELETE_PAUSE.toNanos());
      }
    }
  }

  /** Waits even if the thread has been interrupted, as after a test's timeout. */
  private static void kill(Process process) {
    boolean interrupted = Thread.interrupted();
    try {
      process.destroyForcibly().waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      interrupted = true;
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
