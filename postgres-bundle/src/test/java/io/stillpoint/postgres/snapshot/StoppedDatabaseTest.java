package io.stillpoint.postgres.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.error.SnapshotExpiredException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.fixtures.postgres.RestartableServer;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.postgres.RunningInstance;
import io.stillpoint.postgres.Settings;
import io.stillpoint.postgres.TestAddresses;
import io.stillpoint.postgres.database.Address;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests stopping the database while a snapshot is being read, and the recovery afterward. */
@Tag("ci")
class StoppedDatabaseTest {
  static final StepListener SMALL_PAGES =
      new StepListener() {
        @Override
        public int pageEntries() {
          return 10;
        }
      };

  /** Returns the settings of an instance whose data database is at the given address. */
  Settings settings(Address items) {
    return Settings.of("test", items);
  }

  static StoredTable createTableWith100Items(StorageEngine storage) {
    StoredTable table =
        storage.create(TableFixture.table("Cities"), TableFixture.defaultDeadline());
    TableFixture.load(storage, table, 0, 100, 10);
    return table;
  }

  @Test
  @Tag("PG-7")
  @Tag("SNAP-3")
  @Tag("DDB-12")
  void expiresSnapshotAndRecoversAfterRestart() throws Exception {
    try (RestartableServer server = RestartableServer.start(TestServer.folder());
        RunningInstance running =
            RunningInstance.serving(
                settings(TestAddresses.of(server.port(), "postgres")), SMALL_PAGES)) {
      StorageEngine storage = running.instance.storage();
      SnapshotEngine snapshots = running.instance.snapshots();
      StoredTable unused = createTableWith100Items(storage);
      int free = storage.limits().freePermits();
      try (EntryCursor items =
          snapshots
              .openTableSnapshot(
                  TableFixture.ACCOUNT, "Cities", Deadline.after(Duration.ofSeconds(30)))
              .items()) {
        items.next();
        server.stop();
        assertThrows(
            SnapshotExpiredException.class,
            () -> TableFixture.drain(items),
            "[PG-7/stopped] a snapshot whose database stops expires instead of ending silently");
        assertNull(items.next(), "[SNAP-3/once] the error is thrown once");
        assertEquals(
            free, storage.limits().freePermits(), "[SNAP-2/stopped] the error frees the permit");
      }
      running.await(InstanceStatus.CONNECTING);
      assertThrows(
          TransientException.class,
          () ->
              snapshots.openTableSnapshot(
                  TableFixture.ACCOUNT, "Cities", Deadline.after(Duration.ofSeconds(30))));
      assertEquals(
          free,
          storage.limits().freePermits(),
          "[SNAP-2/not-opened] a failed open releases its permit");
      server.start();
      running.await(InstanceStatus.SERVING);
      try (EntryCursor items =
          snapshots
              .openTableSnapshot(
                  TableFixture.ACCOUNT, "Cities", Deadline.after(Duration.ofSeconds(30)))
              .items()) {
        assertEquals(
            100,
            TableFixture.drain(items).size(),
            "[DDB-12/back] the instance recovers automatically");
      }
    }
  }
}
