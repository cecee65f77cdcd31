package io.stillpoint.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.postgres.snapshot.StepListener;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what an instance leaves in its databases, in both layouts. */
@Tag("RT-12")
class StoredFormatTest {
  private static final String TO_FORMAT_7 = "UPDATE stillpoint.migrations SET version = 7";

  /** Includes the transaction IDs, which reveal even a write that changes no value. */
  private static final String CONTENTS =
      """
      SELECT concat_ws(' ', relname, xmin, CASE WHEN relkind = 'r' THEN
          query_to_xml('SELECT xmin, * FROM stillpoint.' || relname, true, true, '') END)
        FROM pg_class WHERE relnamespace = 'stillpoint'::regnamespace
      UNION ALL SELECT concat_ws(' ', proname, xmin)
        FROM pg_proc WHERE pronamespace = 'stillpoint'::regnamespace
      ORDER BY 1\
      """;

  private static final String WITHOUT_REPLICA_IDENTITY =
      """
      SELECT relname FROM pg_class WHERE relnamespace = 'stillpoint'::regnamespace
        AND relkind = 'r' AND pg_get_replica_identity_index(oid) IS NULL\
      """;

  private final String data = TestServer.createDatabase();
  private final List<String> databases = new ArrayList<>(List.of(data));
  private Settings settings = Settings.of("test", TestAddresses.of(data));

  @AfterEach
  void dropDatabases() {
    databases.forEach(TestServer::dropDatabase);
  }

  @Test
  void refusesDatabaseOfEarlierBuildUnchanged() throws SQLException {
    assertRefusesUnchanged(data);
  }

  @Test
  void changesNeitherHalfIfCatalogIsOfEarlierBuild() throws SQLException {
    assertRefusesUnchanged(addCatalog());
  }

  @Test
  void changesNeitherHalfIfDataIsOfEarlierBuild() throws SQLException {
    addCatalog();
    assertRefusesUnchanged(data);
  }

  @Test
  void doesNotRejoinDatabaseThatWasRestoredInEarlierFormat() throws SQLException {
    try (RunningInstance running = RunningInstance.serving(settings, StepListener.NONE)) {
      TestServer.execute(data, TO_FORMAT_7);
      List<String> before = query(CONTENTS);
      TestServer.endSessions(data);
      awaitRefusal(running, data);
      assertThrows(TransientException.class, () -> createTable(running));
      assertEquals(before, query(CONTENTS));
    }
  }

  /** The contract tests cover the operations, because their databases have a publication. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givesEveryRelationReplicaIdentity(boolean separate) throws SQLException {
    if (separate) {
      addCatalog();
    }
    try (RunningInstance running = RunningInstance.serving(settings, StepListener.NONE)) {
      StoredTable table = createTable(running);
      running
          .instance
          .storage()
          .alter(table.id(), table.revision(), Bytes.EMPTY, Set.of(Spaces.FIRST_INDEX), deadline());
    }
    assertEquals(List.of(), query(WITHOUT_REPLICA_IDENTITY));
  }

  private String addCatalog() {
    String catalog = TestServer.createDatabase();
    databases.add(catalog);
    settings = settings.withCatalog(TestAddresses.of(catalog));
    return catalog;
  }

  private void assertRefusesUnchanged(String database) throws SQLException {
    try (RunningInstance running = RunningInstance.serving(settings, StepListener.NONE)) {
      createTable(running);
    }
    TestServer.execute(database, TO_FORMAT_7);
    List<String> before = query(CONTENTS);
    try (RunningInstance running = RunningInstance.start(settings)) {
      awaitRefusal(running, database);
      // The instance tries again.
      awaitRefusal(running, database);
    }
    assertEquals(before, query(CONTENTS));
  }

  private static void awaitRefusal(RunningInstance running, String database) {
    String reason = running.await(InstanceStatus.FAILED);
    assertTrue(
        reason.contains(database) && reason.contains("earlier build of Stillpoint (format 7)"),
        reason);
  }

  private static StoredTable createTable(RunningInstance running) {
    NewTable table = new NewTable(TableId.random(), "0", "Test", Spaces.FIXED, Bytes.EMPTY);
    return running.instance.storage().create(table, deadline());
  }

  private static Deadline deadline() {
    return Deadline.after(Duration.ofSeconds(20));
  }

  private List<String> query(String sql) throws SQLException {
    List<String> values = new ArrayList<>();
    for (String database : databases) {
      try (Connection connection = TestServer.connect(database);
          Statement statement = connection.createStatement();
          ResultSet rows = statement.executeQuery(sql)) {
        while (rows.next()) {
          values.add(rows.getString(1));
        }
      }
    }
    return values;
  }
}
