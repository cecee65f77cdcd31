package io.stillpoint.cassandra.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.storage.Deadline;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Runs one node of a {@link CassandraCluster} as a separate process, with its files under {@code
 * target/}. The process dies with this JVM, even if the JVM is killed.
 */
public final class CassandraNode implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  /** Replaces the shell with the server, and kills the server when standard input closes. */
  private static final String SUPERVISOR = "exec 3<&0; (read line <&3; kill -9 $$) & exec \"$@\"";

  private final InetSocketAddress address;
  private final Path folder;
  private final List<String> command = new ArrayList<>(List.of("sh", "-c", SUPERVISOR, "sh"));
  private Process process;

  CassandraNode(
      InetSocketAddress address, List<String> jvmOptions, List<String> settings, boolean hasPeers) {
    this.address = address;
    command.add(CassandraJdk.java().toString());
    try {
      Path parent = Files.createDirectories(Path.of("target", "cassandra-nodes").toAbsolutePath());
      folder = Files.createTempDirectory(parent, "");
      for (String file : List.of("jvm.options", "logback.xml")) {
        Files.writeString(folder.resolve(file), resource(file));
      }
      command.add("@jvm.options");
      command.addAll(jvmOptions);
      command.add("-Dcassandra.config=" + writeSettings(settings).toUri());
      command.add("-Djava.io.tmpdir=" + folder);
      String classPath = resource("/cassandra-server.classpath").strip();
      command.addAll(
          hasPeers
              ? List.of("-cp", copyDaemon() + ":" + classPath, PartitionableDaemon.class.getName())
              : List.of("-cp", classPath, "org.apache.cassandra.service.CassandraDaemon"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns a class path entry that holds only {@link PartitionableDaemon}. */
  private Path copyDaemon() throws IOException {
    String name = PartitionableDaemon.class.getName().replace('.', '/') + ".class";
    Path classes = folder.resolve("classes");
    Files.createDirectories(classes.resolve(name).getParent());
    try (InputStream in = CassandraNode.class.getResourceAsStream("/" + name)) {
      Files.copy(in, classes.resolve(name));
    }
    return classes;
  }

  private Path writeSettings(List<String> overrides) throws IOException {
    Stream<String> addresses =
        Stream.of(
            "listen_address: " + address.getHostString(),
            "rpc_address: " + address.getHostString(),
            "native_transport_port: " + address.getPort());
    Map<String, String> byKey = new LinkedHashMap<>();
    Stream.of(resource("cassandra.yaml").lines(), addresses, overrides.stream())
        .flatMap(lines -> lines)
        .forEach(line -> byKey.put(line.split(":", 2)[0], line));
    return Files.write(folder.resolve("cassandra.yaml"), byKey.values());
  }

  private static String resource(String name) throws IOException {
    try (InputStream in = CassandraNode.class.getResourceAsStream(name)) {
      return new String(Objects.requireNonNull(in, name).readAllBytes(), UTF_8);
    }
  }

  /** Returns the CQL address as {@code host:port}. */
  public String contactPoint() {
    return address.getHostString() + ":" + address.getPort();
  }

  /** Starts the node again after {@link #kill}, and waits until it accepts connections. */
  public void start() {
    launch();
    awaitListening();
  }

  void launch() {
    try {
      process =
          new ProcessBuilder(command)
              .directory(folder.toFile())
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
              .start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void awaitListening() {
    await("Cassandra listens; see " + log(), this::isListening);
  }

  private boolean isListening() {
    assertTrue(process.isAlive(), "Cassandra exited; see " + log());
    try (Socket socket = new Socket()) {
      socket.connect(address, 1000);
      return true;
    } catch (IOException notYet) {
      return false;
    }
  }

  private Path log() {
    return folder.resolve("server.log");
  }

  /** Returns the state of the process and the end of its log. */
  String describe() {
    try {
      List<String> lines = Files.readAllLines(log());
      return contactPoint()
          + " "
          + process
          + "\n"
          + String.join("\n", lines.subList(Math.max(0, lines.size() - 20), lines.size()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static void await(String description, BooleanSupplier condition) {
    Deadline deadline = Deadline.after(TIMEOUT);
    while (!condition.getAsBoolean()) {
      assertTrue(!deadline.hasPassed(), "timed out waiting until " + description);
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
    }
  }

  /** Sends SIGKILL and waits for the process to exit. */
  public void kill() {
    awaitExit(process.destroyForcibly());
  }

  /** Sends SIGSTOP. The node's connections stay open, but it does not respond. */
  public void freeze() {
    signal("STOP");
  }

  /** Resumes a frozen node. */
  public void thaw() {
    signal("CONT");
  }

  /** Makes this running node drop its messages to exactly these peers, until it restarts. */
  void dropMessagesTo(List<CassandraNode> peers) {
    Path request = folder.resolve(PartitionableDaemon.REQUEST);
    try {
      List<String> hosts = peers.stream().map(peer -> peer.address.getHostString()).toList();
      Files.move(Files.write(folder.resolve("request.tmp"), hosts), request);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    await("the node has read " + request, () -> !Files.exists(request));
  }

  private void signal(String name) {
    try {
      assertEquals(
          0,
          awaitExit(new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid()).start()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static int awaitExit(Process process) {
    return process.onExit().orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join().exitValue();
  }

  /** Kills the process and deletes its files. */
  @Override
  public void close() {
    kill();
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
