package io.stillpoint.postgres.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.postgres.OwnServer;
import io.stillpoint.postgres.Settings;
import io.stillpoint.postgres.Started;
import io.stillpoint.postgres.TestServer;
import io.stillpoint.postgres.database.Address;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The same with the catalog on a server of its own, and with that one stopped instead. */
@Tag("layouts")
class SeparateStoppedDatabaseTest extends StoppedDatabaseTest {
  private final String other = TestServer.createDatabase();

  @AfterEach
  void close() {
    TestServer.dropDatabase(other);
  }

  @Override
  Settings settings(Address items) {
    return Settings.of("test", items).withCatalog(TestServer.address(other));
  }

  @Test
  @Tag("PG-7")
  @Tag("DDB-12")
  void whatHasBegunNeedsNoCatalog() throws Exception {
    try (OwnServer server = OwnServer.start(TestServer.folder());
        Started started =
            Started.serving(
                Settings.of("test", TestServer.address(other))
                    .withCatalog(server.address("postgres")),
                SMALL_PAGES)) {
      StorageEngine storage = started.instance.storage();
      SnapshotEngine snapshots = started.instance.snapshots();
      StoredTable table = hundredCities(storage);
      int free = storage.limits().freePermits();
      try (EntryCursor items = snapshots.openTableSnapshot(Cities.ACCOUNT, "Cities").items()) {
        items.next();
        server.stop();
        assertEquals(
            99,
            Cities.drain(items).size(),
            "[PG-7/no-catalog] an open snapshot goes on to its end");
      }
      Cities.load(storage, table, 100, 101, 10);
      assertEquals(
          101,
          storage.measure(table.at(), Spaces.ITEMS, Cities.soon()).entries(),
          "[DDB-12/no-catalog] items are read and written without the catalog");
      assertThrows(
          TransientException.class, () -> snapshots.openTableSnapshot(Cities.ACCOUNT, "Cities"));
      assertEquals(
          free, storage.limits().freePermits(), "[SNAP-2/not-opened] that has kept no permit");
      assertThrows(TransientException.class, () -> storage.delete(table.id(), Cities.soon()));
      started.await(InstanceStatus.CONNECTING);
      server.start();
      started.await(InstanceStatus.SERVING);
      try (EntryCursor items = snapshots.openTableSnapshot(Cities.ACCOUNT, "Cities").items()) {
        assertEquals(
            101, Cities.drain(items).size(), "[DDB-12/back] the instance goes on by itself");
      }
    }
  }
}
