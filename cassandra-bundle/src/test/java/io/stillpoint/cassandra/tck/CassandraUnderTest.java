package io.stillpoint.cassandra.tck;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.backend.UpdateMode;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.cassandra.CassandraInstance;
import io.stillpoint.cassandra.CassandraInstances;
import io.stillpoint.cassandra.Settings;
import io.stillpoint.cassandra.cql.Interceptor;
import io.stillpoint.fixtures.cassandra.CassandraTestServer;
import io.stillpoint.tck.bundle.PreviousJar;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.harness.Contracts;
import io.stillpoint.tck.harness.PreviousVersion;
import io.stillpoint.tck.harness.SnapshotBehavior;
import io.stillpoint.tck.harness.Weakening;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Adapts the Cassandra backend to the TCK. Tests share a keyspace because DDL is slow; clearing its
 * catalog makes all earlier data unreachable.
 */
public record CassandraUnderTest(String keyspace) implements BackendUnderTest {
  @Override
  public String name() {
    return CassandraTestServer.version();
  }

  Settings settings(String... overrides) {
    return CassandraInstances.settings(config(), overrides);
  }

  private List<String> config() {
    List<String> lines = new ArrayList<>(CassandraTestServer.config("tck", keyspace));
    lines.add("cqlTables=2");
    return lines;
  }

  @Override
  public BackendUnderTest.Instance open() {
    return open(Interceptor.NONE);
  }

  OpenInstance open(Interceptor interceptor, String... overrides) {
    return new OpenInstance(CassandraInstances.open(settings(overrides), interceptor));
  }

  @Override
  public Optional<BackendUnderTest.Instance> openWithDelayedDeletes(Duration delay) {
    return Optional.of(open(Interceptor.NONE, "controlPlaneDelay=" + delay.toMillis()));
  }

  @Override
  public Map<String, ?> properties() {
    return Map.of(
        BackendProperties.BACKEND,
        "cassandra",
        BackendProperties.UPDATE_MODE,
        UpdateMode.OVERLAPPING.name(),
        BackendProperties.DURABLE,
        true);
  }

  @Override
  public Opener opener() {
    List<String> config = config();
    return () ->
        new OpenInstance(
            CassandraInstances.open(CassandraInstances.settings(config), Interceptor.NONE));
  }

  @Override
  public int repetitions(int usual) {
    return usual / (Contracts.isBusy() && !Contracts.isSample() ? 10 : 5);
  }

  @Override
  public Set<Weakening> weakenings() {
    return EnumSet.allOf(Weakening.class);
  }

  @Override
  public Comparator<Bytes> partitionOrder() {
    return Comparator.comparing(Bytes::sha256);
  }

  @Override
  public Optional<PreviousVersion> previousVersion() {
    return PreviousJar.fromProperty(
        config().stream()
            .map(line -> line.split("=", 2))
            .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1])));
  }

  @Override
  public SnapshotBehavior snapshotBehavior() {
    return SnapshotBehavior.unsupported();
  }

  /** Runs a statement that has {@code KS} in place of the keyspace. */
  List<Row> query(String cql, Object... values) {
    return CassandraTestServer.session().execute(cql.replace("KS", keyspace), values).all();
  }

  @Override
  public void close() {
    // The serial read settles a change that an aborted instance left in progress.
    CassandraTestServer.session()
        .execute(
            SimpleStatement.newInstance("SELECT k FROM " + keyspace + ".catalog WHERE k = 0")
                .setConsistencyLevel(ConsistencyLevel.SERIAL));
    query("DELETE FROM KS.catalog WHERE k = 0");
    query("SELECT server FROM KS.commits")
        .forEach(row -> query("DELETE FROM KS.commits WHERE server = ?", row.getUuid(0)));
  }

  record OpenInstance(CassandraInstance cassandra) implements BackendUnderTest.Instance {
    @Override
    public StorageEngine storage() {
      return cassandra.storage();
    }

    @Override
    public SnapshotEngine snapshots() {
      return cassandra.snapshots();
    }

    @Override
    public void close() {
      cassandra.close();
    }
  }
}
