package io.stillpoint.postgres.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.fixtures.postgres.RestartableServer;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.postgres.RunningInstance;
import io.stillpoint.postgres.Settings;
import io.stillpoint.postgres.TestAddresses;
import io.stillpoint.postgres.database.Address;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the inherited test with the catalog on another server, and also tests an outage of the
 * catalog.
 */
@Tag("layouts")
class SeparateStoppedDatabaseTest extends StoppedDatabaseTest {
  private final String other = TestServer.createDatabase();

  @AfterEach
  void close() {
    TestServer.dropDatabase(other);
  }

  @Override
  Settings settings(Address items) {
    return Settings.of("test", items).withCatalog(TestAddresses.of(other));
  }

  @Test
  @Tag("PG-7")
  @Tag("DDB-12")
  void keepsAccessToItemsDuringCatalogOutage() throws Exception {
    try (RestartableServer server = RestartableServer.start(TestServer.folder());
        RunningInstance running =
            RunningInstance.serving(
                Settings.of("test", TestAddresses.of(other))
                    .withCatalog(TestAddresses.of(server.port(), "postgres")),
                SMALL_PAGES)) {
      StorageEngine storage = running.instance.storage();
      SnapshotEngine snapshots = running.instance.snapshots();
      StoredTable table = createTableWith100Items(storage);
      int free = storage.limits().freePermits();
      try (EntryCursor items =
          snapshots
              .openTableSnapshot(
                  TableFixture.ACCOUNT, "Cities", Deadline.after(Duration.ofSeconds(30)))
              .items()) {
        items.next();
        server.stop();
        assertEquals(
            99,
            TableFixture.drain(items).size(),
            "[PG-7/no-catalog] an open snapshot can be read to its end");
      }
      TableFixture.load(storage, table, 100, 101, 10);
      assertEquals(
          101,
          storage.measure(table.at(), Spaces.ITEMS, TableFixture.defaultDeadline()).entries(),
          "[DDB-12/no-catalog] items are read and written without the catalog");
      assertThrows(
          TransientException.class,
          () ->
              snapshots.openTableSnapshot(
                  TableFixture.ACCOUNT, "Cities", Deadline.after(Duration.ofSeconds(30))));
      assertEquals(
          free,
          storage.limits().freePermits(),
          "[SNAP-2/not-opened] a failed open releases its permit");
      assertThrows(
          TransientException.class,
          () -> storage.delete(table.id(), TableFixture.defaultDeadline()));
      running.await(InstanceStatus.CONNECTING);
      server.start();
      running.await(InstanceStatus.SERVING);
      try (EntryCursor items =
          snapshots
              .openTableSnapshot(
                  TableFixture.ACCOUNT, "Cities", Deadline.after(Duration.ofSeconds(30)))
              .items()) {
        assertEquals(
            101,
            TableFixture.drain(items).size(),
            "[DDB-12/back] the instance recovers automatically");
      }
    }
  }
}
