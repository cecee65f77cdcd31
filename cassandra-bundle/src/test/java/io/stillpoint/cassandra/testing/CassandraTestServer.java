package io.stillpoint.cassandra.testing;

import com.datastax.oss.driver.api.core.CqlSession;
import java.util.List;
import java.util.UUID;

/**
 * The Cassandra node that all tests in this JVM share. It starts on first use and stops with the
 * JVM. {@code -Dstillpoint.cassandra=HOST:PORT} selects a node that is already running instead.
 */
public final class CassandraTestServer {
  private static final String EXTERNAL = System.getProperty("stillpoint.cassandra");

  private static String contactPoint = EXTERNAL;
  private static CqlSession session;

  private CassandraTestServer() {}

  /** Returns the node's CQL address as {@code host:port}. */
  public static synchronized String contactPoint() {
    if (contactPoint == null) {
      // The stock timeouts are too short for a loaded build machine.
      CassandraCluster cluster =
          CassandraCluster.startDisposable(
              "cas_contention_timeout: 5s",
              "read_request_timeout: 10s",
              "write_request_timeout: 10s");
      Runtime.getRuntime().addShutdownHook(new Thread(cluster::close));
      contactPoint = cluster.contactPoints();
    }
    return contactPoint;
  }

  /** Returns a shared session that bypasses the backend. The caller must not close it. */
  public static synchronized CqlSession session() {
    if (session == null) {
      session = CassandraCluster.connect(contactPoint());
    }
    return session;
  }

  /** Returns the product name and release series, such as "Cassandra 5.0". */
  public static String version() {
    String release =
        session().execute("SELECT release_version FROM system.local").one().getString(0);
    return "Cassandra " + release.replaceFirst("(\\d+\\.\\d+).*", "$1");
  }

  /** Returns a random name for a scratch keyspace, which the backend creates. */
  public static String newKeyspace() {
    contactPoint();
    return "test_" + UUID.randomUUID().toString().replace("-", "");
  }

  /**
   * Drops a scratch keyspace from an external node. This JVM's own node skips the slow drop,
   * because it is deleted on exit.
   */
  public static void releaseKeyspace(String name) {
    if (EXTERNAL != null) {
      session().execute("DROP KEYSPACE IF EXISTS " + name);
    }
  }

  /** Returns the lines of an {@code etc/io.stillpoint.cassandra-NAME.cfg} file. */
  public static List<String> config(String instance, String keyspace) {
    return CassandraCluster.config(instance, keyspace, contactPoint(), 1);
  }
}
