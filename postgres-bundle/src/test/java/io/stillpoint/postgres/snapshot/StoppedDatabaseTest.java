package io.stillpoint.postgres.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.error.SnapshotExpiredException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.postgres.OwnServer;
import io.stillpoint.postgres.Settings;
import io.stillpoint.postgres.Started;
import io.stillpoint.postgres.TestServer;
import io.stillpoint.postgres.database.Address;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A snapshot whose database is stopped while it is read, and what the instance does after. */
class StoppedDatabaseTest {
  static final StepListener SMALL_PAGES =
      new StepListener() {
        @Override
        public int pageEntries() {
          return 10;
        }
      };

  /** An instance whose items are on the server that is stopped. */
  Settings settings(Address items) {
    return Settings.of("test", items);
  }

  static StoredTable hundredCities(StorageEngine storage) {
    StoredTable table = storage.create(Cities.table("Cities"), Cities.soon());
    Cities.load(storage, table, 0, 100, 10);
    return table;
  }

  @Test
  @Tag("PG-7")
  @Tag("SNAP-3")
  @Tag("DDB-12")
  void aStreamEndsWithOneErrorAndTheNextIsWholeWhenTheDatabaseIsBack() throws Exception {
    try (OwnServer server = OwnServer.start(TestServer.folder());
        Started started = Started.serving(settings(server.address("postgres")), SMALL_PAGES)) {
      StorageEngine storage = started.instance.storage();
      SnapshotEngine snapshots = started.instance.snapshots();
      StoredTable unused = hundredCities(storage);
      int free = storage.limits().freePermits();
      try (EntryCursor items = snapshots.openTableSnapshot(Cities.ACCOUNT, "Cities").items()) {
        items.next();
        server.stop();
        assertThrows(
            SnapshotExpiredException.class,
            () -> Cities.drain(items),
            "[PG-7/stopped] a snapshot whose database stops is expired, never short and clean");
        assertNull(items.next(), "[SNAP-3/once] the error is told once");
        assertEquals(
            free, storage.limits().freePermits(), "[SNAP-2/stopped] the error frees the permit");
      }
      started.await(InstanceStatus.CONNECTING);
      assertThrows(
          TransientException.class, () -> snapshots.openTableSnapshot(Cities.ACCOUNT, "Cities"));
      assertEquals(
          free, storage.limits().freePermits(), "[SNAP-2/not-opened] so does an open that fails");
      server.start();
      started.await(InstanceStatus.SERVING);
      try (EntryCursor items = snapshots.openTableSnapshot(Cities.ACCOUNT, "Cities").items()) {
        assertEquals(
            100, Cities.drain(items).size(), "[DDB-12/back] the instance goes on by itself");
      }
    }
  }
}
