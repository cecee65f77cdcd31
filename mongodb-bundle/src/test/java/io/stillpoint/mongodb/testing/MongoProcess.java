package io.stillpoint.mongodb.testing;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.mongodb.MongoException;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import io.stillpoint.api.storage.Deadline;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.bson.BsonDocument;

/**
 * Runs one {@code mongod} or {@code mongos} on a loopback port, with its files under {@code
 * target/}. The process dies with this JVM, even if the JVM is killed.
 */
public final class MongoProcess implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  /** Runs the server, and kills it when standard input closes. */
  private static final String SUPERVISOR =
      "exec 3<&0; \"$@\" & server=$!; (read line <&3; kill -9 $server) & watcher=$!; wait $server; kill $watcher";

  private final Path folder;
  private final int port;

  /** Holds the UDP port, so that no other test picks the number while the server is down. */
  private final DatagramSocket reservation;

  private final List<String> command = new ArrayList<>(List.of("sh", "-c", SUPERVISOR, "sh"));
  private final MongoClient client;
  private Process supervisor;

  private MongoProcess(Path executable, List<String> options) {
    // The kernel could give a port of the ephemeral range to another socket during a restart.
    reservation =
        ThreadLocalRandom.current()
            .ints(100, 30_000, 32_768)
            .boxed()
            .flatMap(candidate -> reserve(candidate).stream())
            .findFirst()
            .orElseThrow();
    port = reservation.getLocalPort();
    try {
      folder =
          Files.createTempDirectory(
              Files.createDirectories(Path.of("target", "mongodb-servers").toAbsolutePath()), "");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    command.addAll(
        List.of(
            executable.toString(),
            "--bind_ip=127.0.0.1",
            "--port=" + port,
            "--nounixsocket",
            "--quiet",
            "--setParameter=enableTestCommands=1",
            "--setParameter=diagnosticDataCollectionEnabled=false"));
    command.addAll(options);
    client =
        MongoClients.create(
            uri() + "/?directConnection=true&serverSelectionTimeoutMS=10000&socketTimeoutMS=60000");
    start();
  }

  private static Optional<DatagramSocket> reserve(int port) {
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return Optional.of(new DatagramSocket(port, socket.getInetAddress()));
    } catch (IOException inUse) {
      return Optional.empty();
    }
  }

  /**
   * Starts a {@code mongod} with the smallest cache. It is a standalone server unless the options
   * say otherwise.
   */
  public static MongoProcess mongod(String... options) {
    List<String> all = new ArrayList<>(List.of(options));
    all.add("--dbpath=.");
    if (all.stream().noneMatch(option -> option.startsWith("--wiredTigerCacheSizeGB"))) {
      all.add("--wiredTigerCacheSizeGB=0.25");
    }
    return new MongoProcess(MongoBinaries.mongod(), all);
  }

  /** Starts a router, or skips the test if the installation has none. */
  public static MongoProcess mongos(ReplicaSet configServers, String... options) {
    List<String> all = new ArrayList<>(List.of(options));
    all.add("--configdb=" + configServers.seed());
    return new MongoProcess(MongoBinaries.mongos(), all);
  }

  /** Starts the process again after {@link #kill}, and waits until it responds. */
  public void start() {
    Path log = folder.resolve("server.log");
    try {
      supervisor =
          new ProcessBuilder(command)
              .directory(folder.toFile())
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
              .start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    await(
        "the server responds; see " + log,
        () -> {
          assertTrue(supervisor.isAlive(), "the server exited; see " + log);
          return admin("{hello: 1}") != null;
        });
  }

  /** Sends SIGKILL and waits for the process to exit. */
  public void kill() {
    try {
      supervisor.getOutputStream().close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    supervisor.onExit().orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
  }

  /** Kills the process, deletes its data and starts it again on the same port. */
  public void restartEmpty() {
    kill();
    deleteFolder();
    assertTrue(folder.toFile().mkdir());
    start();
  }

  boolean isAlive() {
    return supervisor.isAlive();
  }

  /** Returns the processor time that the server has used since it started. */
  public Duration cpuTime() {
    return supervisor
        .children()
        .map(child -> child.info().totalCpuDuration().orElseThrow())
        .reduce(Duration.ZERO, Duration::plus);
  }

  public String host() {
    return "127.0.0.1:" + port;
  }

  public String uri() {
    return "mongodb://" + host();
  }

  /** Returns a direct client, which this object owns. */
  public MongoClient client() {
    return client;
  }

  /** Runs a command, given as JSON, on the {@code admin} database. */
  public BsonDocument admin(String json) {
    return client.getDatabase("admin").runCommand(BsonDocument.parse(json), BsonDocument.class);
  }

  /** Polls until a condition holds, treating a driver exception as false. */
  public static void await(String description, BooleanSupplier condition) {
    Deadline deadline = Deadline.after(TIMEOUT);
    MongoException last = null;
    while (!deadline.hasPassed()) {
      try {
        if (condition.getAsBoolean()) {
          return;
        }
      } catch (MongoException e) {
        last = e;
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(25));
    }
    throw new AssertionError("timed out waiting until " + description, last);
  }

  /** Kills the process and deletes its files. */
  @Override
  public void close() {
    client.close();
    kill();
    reservation.close();
    deleteFolder();
  }

  private void deleteFolder() {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
