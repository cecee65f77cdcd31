package io.stillpoint.backup;

import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.engine.table.lifecycle.TestEngine;
import java.lang.reflect.Proxy;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests backups from a backend whose snapshots end early without an error. */
@Tag("RT-6")
@Tag("ci")
class TruncatedSnapshotTest extends BackupFixture {
  private static final int ITEMS = 120;

  @ParameterizedTest
  @ValueSource(ints = {0, ITEMS / 2, ITEMS - 1})
  void failsBackup(int returned) {
    server.createTable(BackupServer.TABLE, ITEMS, 1);
    openSnapshotsWith(returned, () -> {});
    String job = server.expect(server.startBackup(), "FAILED").toString();
    BackupServer.assertContains("ended before it had returned every item", job);
  }

  @Test
  void failsBackupThatLacksOnlyLastOfManyLongKeys() {
    server.client.ok(
        "CreateTable", "{'TableName':'Music'," + BackupServer.SCHEMA.replace("'N'", "'S'") + "}");
    server.engine.awaitStatus(BackupServer.TABLE, "ACTIVE");
    for (int i = 0; i < 1000; i++) {
      String key = "TENANT#acme#USER#" + UUID.nameUUIDFromBytes(new byte[i]);
      server.client.ok("PutItem", "{'TableName':'Music','Item':{'k':{'S':'" + key + "'}}}");
    }
    openSnapshotsWith(999, () -> {});
    String job = server.expect(server.startBackup(), "FAILED").toString();
    BackupServer.assertContains("ended before it had returned every item", job);
  }

  @Test
  void acceptsItemsThatChangeWhileSnapshotOpens() {
    server.createTable(BackupServer.TABLE, ITEMS, 1);
    openSnapshotsWith(
        ITEMS,
        () ->
            IntStream.range(ITEMS - 2, ITEMS)
                .forEach(k ->
                    server.client.ok(
                        "DeleteItem", "{'TableName':'Music','Key':{'k':{'N':'" + k + "'}}}")));
    server.backUp();
  }

  /** Runs an action before each open call, and puts the last item again unless truncating. */
  private void openSnapshotsWith(int returned, Runnable before) {
    SnapshotEngine truncating =
        (account, table, deadline) -> {
          before.run();
          TableSnapshot real = backend.snapshots().openTableSnapshot(account, table, deadline);
          if (returned == ITEMS) {
            server.put(table, ITEMS - 1, "again");
          }
          return (TableSnapshot)
              Proxy.newProxyInstance(
                  getClass().getClassLoader(),
                  new Class<?>[] {TableSnapshot.class},
                  (self, called, arguments) ->
                      called.getName().equals("items")
                          ? truncate(real.items(), returned)
                          : called.invoke(real, arguments));
        };
    server.directory.removeSnapshots(backend.snapshots());
    server.directory.addSnapshots(truncating, TestEngine.properties("local"));
  }

  private static EntryCursor truncate(EntryCursor items, int returned) {
    return new EntryCursor() {
      private int count;

      @Override
      public Entry next() {
        return count++ < returned ? items.next() : null;
      }

      @Override
      public void close() {
        items.close();
      }
    };
  }
}
