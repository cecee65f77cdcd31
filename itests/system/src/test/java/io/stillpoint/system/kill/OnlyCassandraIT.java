package io.stillpoint.system.kill;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import io.stillpoint.fixtures.cassandra.CassandraCluster;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Kills one of three Cassandra nodes, with replication factor 3. */
@Tag("ring")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
class OnlyCassandraIT extends OneDatabaseScenario {
  private final CassandraCluster cluster = CassandraCluster.start(3);

  @AfterEach
  void stopDatabase() {
    cluster.close();
  }

  @Override
  String instanceFile() {
    return "io.stillpoint.cassandra-only.cfg";
  }

  @Override
  List<String> instanceConfig() {
    List<String> lines = new ArrayList<>(cluster.config(INSTANCE, "alone"));
    // One CQL table, so that a single read repairs all entries.
    lines.add("cqlTables=1");
    return lines;
  }

  @Override
  int initialItems() {
    return 200;
  }

  @Override
  void killNode() {
    cluster.nodes().get(1).kill();
  }

  @Override
  void restartNode() {
    cluster.nodes().get(1).start();
    cluster.awaitAllUp();
  }

  /** Reading all replicas repairs them. */
  @Override
  void repairReplicas() {
    SimpleStatement repair =
        SimpleStatement.newInstance("SELECT * FROM alone.entries_0")
            .setConsistencyLevel(ConsistencyLevel.ALL)
            .setPageSize(200);
    cluster.session().execute(repair).all();
  }
}
