package io.stillpoint.cassandra.testing;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.metadata.Node;
import io.stillpoint.api.storage.Deadline;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;

/** Runs a cluster of up to three real Cassandra nodes, on 127.0.0.1 and the following addresses. */
public final class CassandraCluster implements AutoCloseable {
  public static final String DATACENTER = "datacenter1";

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** Without fsync, a killed node still loses nothing: its writes are in the page cache. */
  private static final List<String> LOW_OVERHEAD =
      List.of(
          "-XX:TieredStopAtLevel=1",
          "-XX:ReservedCodeCacheSize=192m",
          "-XX:+UnlockDiagnosticVMOptions",
          "-XX:-BytecodeVerificationRemote",
          "-Dcassandra.skip_sync=true");

  private final List<CassandraNode> nodes = new ArrayList<>();
  private CqlSession session;

  private CassandraCluster(int size, List<String> jvmOptions, String... overrides) {
    int cqlPort = freePort(20_000);
    int storagePort = freePort(25_000);
    List<String> settings = new ArrayList<>(List.of(overrides));
    settings.add("storage_port: " + storagePort);
    settings.add(
        "seed_provider: [{class_name: org.apache.cassandra.locator.SimpleSeedProvider, parameters: [{seeds: 127.0.0.1}]}]");
    for (int i = 1; i <= size; i++) {
      CassandraNode node =
          new CassandraNode(
              new InetSocketAddress("127.0.0." + i, cqlPort), jvmOptions, settings, size > 1);
      nodes.add(node);
      node.launch();
    }
    nodes.forEach(CassandraNode::awaitListening);
    if (size > 1) {
      awaitAllUp();
    }
  }

  /**
   * Starts a cluster whose nodes can be killed and restarted.
   *
   * @param settings lines of {@code cassandra.yaml}, such as {@code "paxos_variant: v1"}
   */
  public static CassandraCluster start(int size, String... settings) {
    return new CassandraCluster(size, LOW_OVERHEAD, settings);
  }

  /**
   * Starts one node that does not flush schema changes. DDL is faster, but the node must not be
   * restarted.
   */
  public static CassandraCluster startDisposable(String... settings) {
    List<String> options = new ArrayList<>(LOW_OVERHEAD);
    options.add("-Dcassandra.unsafesystem=true");
    return new CassandraCluster(1, options, settings);
  }

  /** Starts one node with fsync and the optimizing compiler, as in production. */
  public static CassandraCluster startForBenchmark() {
    return new CassandraCluster(1, List.of("-Xms2G", "-Xmx2G"));
  }

  /**
   * Avoids the ephemeral range, where an outgoing connection could take the port while a node
   * starts.
   */
  private static int freePort(int from) {
    return ThreadLocalRandom.current()
        .ints(100, from, from + 5_000)
        .filter(CassandraCluster::isFree)
        .findFirst()
        .orElseThrow();
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (IOException inUse) {
      return false;
    }
  }

  public List<CassandraNode> nodes() {
    return List.copyOf(nodes);
  }

  /**
   * Cuts the network between a node and some of its peers, in both directions, and restores all
   * other links. Clients still reach every node. All nodes must be running.
   */
  public void partition(CassandraNode node, List<CassandraNode> peers) {
    for (CassandraNode each : nodes) {
      each.dropMessagesTo(
          each.equals(node) ? peers : peers.contains(each) ? List.of(node) : List.of());
    }
  }

  /** Returns the value of the {@code contactPoints} setting. */
  public String contactPoints() {
    return nodes.stream().map(CassandraNode::contactPoint).collect(Collectors.joining(","));
  }

  /**
   * Returns the lines of an {@code etc/io.stillpoint.cassandra-NAME.cfg} file that replicates to
   * every node.
   */
  public List<String> config(String instance, String keyspace) {
    return config(instance, keyspace, contactPoints(), nodes.size());
  }

  static List<String> config(String instance, String keyspace, String contactPoints, int replicas) {
    return List.of(
        "instance=" + instance,
        "contactPoints=" + contactPoints,
        "localDatacenter=" + DATACENTER,
        "keyspace=" + keyspace,
        "replicationFactor=" + replicas);
  }

  /** Returns a session that bypasses the backend. This object owns it. */
  public synchronized CqlSession session() {
    if (session == null) {
      session = connect(nodes.get(0).contactPoint());
    }
    return session;
  }

  static CqlSession connect(String contactPoint) {
    String[] hostAndPort = contactPoint.split(":", 2);
    return CqlSession.builder()
        .addContactPoint(new InetSocketAddress(hostAndPort[0], Integer.parseInt(hostAndPort[1])))
        .withLocalDatacenter(DATACENTER)
        .withConfigLoader(
            DriverConfigLoader.programmaticBuilder()
                .withString(DefaultDriverOption.SESSION_NAME, "test-cql")
                .withString(DefaultDriverOption.PROTOCOL_VERSION, "V4")
                .withString(DefaultDriverOption.REQUEST_CONSISTENCY, "QUORUM")
                .withDuration(DefaultDriverOption.REQUEST_TIMEOUT, TIMEOUT)
                .withDuration(DefaultDriverOption.CONNECTION_INIT_QUERY_TIMEOUT, TIMEOUT)
                .withDuration(DefaultDriverOption.CONTROL_CONNECTION_TIMEOUT, TIMEOUT)
                .withDuration(DefaultDriverOption.RECONNECTION_MAX_DELAY, Duration.ofSeconds(1))
                .withBoolean(DefaultDriverOption.METADATA_SCHEMA_ENABLED, false)
                .withBoolean(DefaultDriverOption.NETTY_DAEMON, true)
                .withInt(DefaultDriverOption.NETTY_IO_SHUTDOWN_QUIET_PERIOD, 0)
                .withInt(DefaultDriverOption.NETTY_ADMIN_SHUTDOWN_QUIET_PERIOD, 0)
                .build())
        .build();
  }

  /**
   * Waits until every node can read from all the others. If they cannot within a minute, prints why
   * and restarts them one at a time, as an operator would.
   */
  public void awaitAllUp() {
    Deadline deadline = Deadline.after(TIMEOUT);
    CassandraNode.await("all nodes are up", () -> findOutage().isEmpty() || deadline.hasPassed());
    Optional<String> outage = deadline.hasPassed() ? findOutage() : Optional.empty();
    if (outage.isPresent()) {
      System.out.println("Restarting the Cassandra nodes: " + outage.get());
      closeSession();
      for (CassandraNode node : nodes) {
        System.out.println(node.describe());
        node.kill();
        node.start();
      }
      CassandraNode.await("all nodes are up after a restart", () -> findOutage().isEmpty());
    }
  }

  private Optional<String> findOutage() {
    // Cassandra keeps three replicas of this keyspace.
    SimpleStatement read =
        SimpleStatement.newInstance("SELECT * FROM system_distributed.view_build_status LIMIT 1")
            .setConsistencyLevel(
                nodes.size() == 3
                    ? ConsistencyLevel.THREE
                    : nodes.size() == 2 ? ConsistencyLevel.TWO : ConsistencyLevel.ONE);
    try {
      Collection<Node> known = session().getMetadata().getNodes().values();
      known.forEach(node -> session().execute(read.setNode(node)));
      return known.size() == nodes.size()
          ? Optional.empty()
          : Optional.of("the driver knows only " + known);
    } catch (DriverException notYet) {
      return Optional.of(notYet.toString());
    }
  }

  private synchronized void closeSession() {
    if (session != null) {
      session.close();
      session = null;
    }
  }

  /** Kills the nodes and deletes their files. */
  @Override
  public synchronized void close() {
    closeSession();
    nodes.forEach(CassandraNode::close);
  }
}
