package io.stillpoint.tck.matrix;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.ResultSet;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.cassandra.Settings;
import io.stillpoint.cassandra.cql.Sessions;
import io.stillpoint.support.concurrent.Wait;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** A scratch keyspace on Cassandra. Its CQL tables outlast a row, because creating them is slow. */
final class CassandraScratch extends GenericDatabase {
  private static final int WRITE_ID_BYTES = 16;

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final Settings parsed;
  private final CqlSession session;

  CassandraScratch(Map<String, String> instance) throws IOException {
    super(instance, "keyspace");
    parsed = Settings.parse(Settings.SCHEMA.read(settings));
    session = Sessions.open("matrix", parsed.address());
  }

  private ResultSet execute(String cql, Object... values) {
    return session.execute(
        SimpleStatement.newInstance(cql, values)
            .setConsistencyLevel(ConsistencyLevel.LOCAL_QUORUM)
            .setTimeout(TIMEOUT));
  }

  @Override
  void create() {
    execute(
        "CREATE KEYSPACE %s WITH replication = {'class': 'NetworkTopologyStrategy', '%s': %s}"
            .formatted(
                name,
                parsed.address().localDatacenter().replace("'", "''"),
                parsed.replicationFactor()));
  }

  @Override
  String version() {
    return "Cassandra %s, Java driver %s"
        .formatted(
            execute("SELECT release_version FROM system.local").one().getString(0),
            CqlSession.OSS_DRIVER_COORDINATES.getVersion());
  }

  private List<String> tables(String prefix) {
    return execute("SELECT table_name FROM system_schema.tables WHERE keyspace_name = ?", name)
        .all()
        .stream()
        .map(row -> row.getString(0))
        .filter(table -> table.startsWith(prefix))
        .map(table -> name + "." + table)
        .toList();
  }

  private void forEachEntry(BiConsumer<String, com.datastax.oss.driver.api.core.cql.Row> action) {
    for (String table : tables("entries_")) {
      String select = "SELECT k, space, key, entry, intent FROM " + table;
      // A backend may acknowledge a batch before it has turned the intents into entries.
      Wait.until(
          Deadline.after(Duration.ofSeconds(10)),
          Duration.ofMillis(50),
          () ->
              execute(select).all().stream().allMatch(row -> isEmpty(row.getByteBuffer("intent"))));
      execute(select).all().stream()
          .filter(row -> !isEmpty(row.getByteBuffer("entry")))
          .forEach(row -> action.accept(table, row));
    }
  }

  private static boolean isEmpty(ByteBuffer cell) {
    return cell == null || !cell.hasRemaining();
  }

  @Override
  List<Raw> entries() {
    List<Raw> entries = new ArrayList<>();
    forEachEntry((table, row) ->
        entries.add(
            new Raw(
                row.getByteBuffer("key"),
                row.getByteBuffer("entry").slice().position(WRITE_ID_BYTES + HEADER_BYTES))));
    return entries;
  }

  @Override
  Runnable backUp() {
    List<Runnable> steps = new ArrayList<>();
    forEachEntry((table, row) ->
        steps.add(() ->
            execute(
                "UPDATE " + table + " SET entry = ? WHERE k = ? AND space = ? AND key = ?",
                row.getObject("entry"),
                row.getObject("k"),
                row.getObject("space"),
                row.getObject("key"))));
    return () -> steps.forEach(Runnable::run);
  }

  @Override
  void clear() {
    Stream.of("catalog", "commits", "entries_")
        .flatMap(prefix -> tables(prefix).stream())
        .forEach(table -> execute("TRUNCATE " + table));
  }

  @Override
  public void close() {
    try (session) {
      // IF EXISTS would fail for a role that was not allowed to create the keyspace.
      if (execute("SELECT * FROM system_schema.keyspaces WHERE keyspace_name = ?", name).one()
          != null) {
        execute("DROP KEYSPACE " + name);
      }
    }
  }
}
