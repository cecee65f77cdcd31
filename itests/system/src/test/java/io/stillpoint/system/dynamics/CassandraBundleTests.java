package io.stillpoint.system.dynamics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.fixtures.cassandra.CassandraTestServer;
import io.stillpoint.system.CassandraServers;
import io.stillpoint.system.FelixServer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Installs and updates the Cassandra bundle in a running server. CassandraIT runs this on its node.
 */
public abstract class CassandraBundleTests {
  private static final String JAR = "bundles/2-storage/stillpoint-cassandra.jar";
  private static final int UPDATES = Integer.getInteger("stillpoint.cycles", 1);

  private final String keyspace = CassandraTestServer.newKeyspace();

  @AfterEach
  protected void releaseKeyspace() {
    CassandraTestServer.releaseKeyspace(keyspace);
  }

  @Test
  @Tag("RT-2")
  @Tag("RT-3")
  @Tag("cycles")
  protected void installsAndUpdatesUnderLoadWithoutLeaks(@TempDir Path data, @TempDir Path jars)
      throws Exception {
    Map<String, List<String>> config = CassandraServers.config(keyspace, "local");
    config.put("stillpoint.cfg", List.of("place.partitions=ring"));
    try (FelixServer server = FelixServer.start(data, "local", config)) {
      PluginControl plugins = new PluginControl(server);
      server.awaitServing("ring");
      plugins.uninstall("cassandra");
      try (TableWorkload load = TableWorkload.start(server, "rows", 1)) {
        plugins.install(BundleJar.inDistribution(JAR));
        server.awaitServing("ring");
        load.finishAndCheck();
      }
      BundleControl bundle = new BundleControl(server, "io.stillpoint.cassandra");
      try (TableWorkload load = TableWorkload.start(server, "partitions", 4)) {
        for (int i = 1; i <= UPDATES; i++) {
          load.awaitAcknowledged();
          bundle.trackLoader();
          plugins.update(BundleJar.withVersion(JAR, jars.resolve(i + ".jar"), "9.0." + i));
          assertEquals("9.0." + i, bundle.version());
        }
        load.finishAndCheck();
      }
      // A leaked thread of the backend or its driver would keep its class loader reachable.
      bundle.assertOldLoadersCollected();
    }
  }
}
