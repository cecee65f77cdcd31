package io.stillpoint.backup;

import static io.stillpoint.backup.BackupServer.TABLE;
import static io.stillpoint.backup.BackupServer.assertContains;
import static io.stillpoint.engine.table.lifecycle.TestEngine.ACCOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.table.lifecycle.TestEngine;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests backups from a backend that opens a snapshot of another table. */
@Tag("RT-6")
@Tag("ci")
class WrongSnapshotTest extends BackupFixture {
  enum Difference {
    ID,
    ACCOUNT,
    NAME
  }

  @ParameterizedTest
  @EnumSource
  void failsBackupAndReleasesThePermit(Difference difference) {
    server.createTable(TABLE, 1, 1);
    server.directory.removeSnapshots(backend.snapshots());
    server.directory.addSnapshots(
        (account, table, deadline) ->
            disguise(backend.snapshots().openTableSnapshot(account, table, deadline), difference),
        TestEngine.properties("local"));
    assertContains(
        "a snapshot of another table", server.expect(server.startBackup(), "FAILED").toString());
    assertEquals(backend.storage().limits().permits(), backend.storage().limits().freePermits());
  }

  private TableSnapshot disguise(TableSnapshot real, Difference difference) {
    StoredTable table = real.table();
    StoredTable other =
        new StoredTable(
            difference == Difference.ID ? TableId.random() : table.id(),
            difference == Difference.ACCOUNT ? "111111111111" : ACCOUNT,
            difference == Difference.NAME ? "Other" : TABLE,
            table.revision(),
            table.state(),
            table.spaces(),
            table.document());
    return (TableSnapshot)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {TableSnapshot.class},
            (self, called, arguments) ->
                called.getName().equals("table") ? other : called.invoke(real, arguments));
  }
}
