package io.stillpoint.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.postgres.database.Address;
import io.stillpoint.postgres.database.SessionLease;
import io.stillpoint.postgres.snapshot.StepListener;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.support.concurrent.Wait;
import io.stillpoint.support.config.SecretReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests servers whose logins differ. Each test has the roles {@code app} and its member {@code
 * clone}.
 */
@Tag("HA-2")
@Tag("ci")
class OwnerRoleTest {
  private final String data = TestServer.createDatabase();
  private final String catalog = TestServer.createDatabase();
  private final String app = data + "_app";
  private final String clone = data + "_clone";

  @BeforeEach
  void createRoles() {
    sql(
        "CREATE ROLE %1$s LOGIN; CREATE ROLE %2$s LOGIN IN ROLE %1$s; GRANT CREATE ON DATABASE %3$s, %4$s TO %1$s",
        app, clone, data, catalog);
  }

  @AfterEach
  void dropDatabases() {
    TestServer.dropDatabase(data);
    TestServer.dropDatabase(catalog);
  }

  @Test
  void givesNewTablesToTheOwnerOfExistingOnes() {
    try (RunningInstance first = serving(app, "");
        RunningInstance second = serving(clone, "")) {
      assertWritable(first, create(second));
    }
  }

  @Test
  void givesNewSchemaToTheOwnerOfTheDatabase() {
    sql("ALTER DATABASE %s OWNER TO %s", data, app);
    try (RunningInstance first = serving(clone, "");
        RunningInstance second = serving(app, "")) {
      assertWritable(second, create(first));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"INHERIT", "NOINHERIT"})
  void givesEverythingInBothDatabasesToTheConfiguredRole(String inheritance) {
    String other = data + "_other";
    sql("CREATE ROLE %s LOGIN %s IN ROLE %s", other, inheritance, app);
    separate(other).close();
    try (RunningInstance first = separate(other);
        RunningInstance second = separate(clone)) {
      assertWritable(second, create(first));
      assertWritable(first, create(second));
    }
    // This fails if either owns anything.
    sql("DROP ROLE %s, %s", other, clone);
  }

  @Test
  void leavesFormerLoginWithoutRaisingTheEpoch(@TempDir Path folder) throws Exception {
    Path user = Files.writeString(folder.resolve("user"), clone + "\n");
    try (RunningInstance running = serving("file:" + user, app)) {
      StoredTable table = create(running);
      String epoch = query("SELECT number FROM stillpoint.recovery_epoch");
      Files.writeString(user, app);
      await(
          "its sessions end",
          () ->
              query("SELECT count(*) FROM pg_stat_activity WHERE usename = '" + clone + "'")
                  .equals("0"));
      sql("DROP ROLE %s", clone);
      assertWritable(running, table);
      assertEquals(epoch, query("SELECT number FROM stillpoint.recovery_epoch"));
    }
  }

  @Test
  void warnsAndKeepsServingWhileNewLoginFails(@TempDir Path folder) throws Exception {
    Path user = Files.writeString(folder.resolve("user"), app);
    try (RunningInstance running = serving("file:" + user, "")) {
      StoredTable table = create(running);
      Files.writeString(user, "not_yet_created");
      await("a warning", () -> warnings(running).contains("not_yet_created"));
      assertWritable(running, table);
      Files.writeString(user, clone);
      await("it ends", () -> warnings(running).isEmpty());
    }
  }

  @Test
  void warnsIfTheConfiguredRoleIsNotTheOwner() {
    serving(clone, "").close();
    try (RunningInstance running = serving(clone, app)) {
      await(
          "the remedy",
          () -> warnings(running).contains("REASSIGN OWNED BY " + clone + " TO " + app));
    }
  }

  @Test
  void namesTheGrantThatTheFormerOwnerNeeds() {
    String owner = data + "_owner";
    sql("CREATE ROLE %s ROLE %s", owner, clone);
    serving(app, "").close();
    try (RunningInstance changed = serving(clone, owner)) {
      String grant = "GRANT " + owner + " TO " + app;
      await("the precaution", () -> warnings(changed).contains("first run " + grant));
    }
  }

  @Test
  void servesOnceSchemaOfAnotherLoginIsReassigned() {
    serving(clone, "").close();
    try (RunningInstance running = RunningInstance.start(address(data, app, ""))) {
      String reason = running.await(InstanceStatus.FAILED);
      assertTrue(reason.contains("REASSIGN OWNED BY " + clone), reason);
      sql("REASSIGN OWNED BY %s TO %s", clone, app);
      running.await(InstanceStatus.SERVING);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"postgres", "No Such Role"})
  void refusesOwnerRoleOfWhichTheLoginIsNoMember(String role) {
    try (RunningInstance running = RunningInstance.start(address(data, app, role))) {
      String reason = running.await(InstanceStatus.FAILED);
      assertTrue(reason.contains("correct ownerRole, or run GRANT \"" + role), reason);
    }
  }

  private static Address address(String database, String user, String owner) {
    return new Address(
        TestAddresses.of(database).hosts(),
        database,
        user,
        SecretReference.NONE,
        "stillpoint",
        "disable",
        "",
        owner,
        SessionLease.DEFAULT);
  }

  private RunningInstance serving(String user, String owner) {
    return RunningInstance.serving(address(data, user, owner));
  }

  private RunningInstance separate(String user) {
    return RunningInstance.serving(
        Settings.of("test", address(data, user, app)).withCatalog(address(catalog, user, app)),
        StepListener.NONE);
  }

  private static StoredTable create(RunningInstance server) {
    TableId id = TableId.random();
    return server
        .instance
        .storage()
        .create(
            new NewTable(id, "0", "T" + id.value(), Spaces.FIXED, Bytes.utf8("v1")), deadline());
  }

  private static void assertWritable(RunningInstance server, StoredTable table) {
    Change put =
        Change.put(
            table.id(),
            Spaces.ITEMS,
            new EntryKey(Bytes.utf8("a"), Bytes.EMPTY),
            Expectation.any(),
            Bytes.utf8("value"));
    Batch batch = new Batch(WriteId.fresh(), List.of(table.at()), List.of(put));
    assertInstanceOf(
        CommitOutcome.Applied.class,
        Stages.await(server.instance.storage().commit(batch, deadline())));
  }

  private static String warnings(RunningInstance server) {
    return String.join(" ", server.instance.storage().diagnostics().warnings());
  }

  private void sql(String template, Object... names) {
    TestServer.execute(data, template.formatted(names));
  }

  private String query(String sql) {
    try (Connection connection = TestServer.connect(data);
        ResultSet row = connection.createStatement().executeQuery(sql)) {
      row.next();
      return row.getString(1);
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Deadline deadline() {
    return Deadline.after(Duration.ofSeconds(60));
  }

  private static void await(String what, BooleanSupplier state) {
    assertTrue(Wait.until(deadline(), Duration.ofMillis(200), state), what);
  }
}
