package io.stillpoint.backup;

import static io.stillpoint.backup.BackupServer.assertContains;
import static io.stillpoint.engine.table.lifecycle.TestEngine.ACCOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.engine.table.lifecycle.TestEngine;
import io.stillpoint.fixtures.mongodb.ReplicaSet;
import io.stillpoint.mongodb.MongoInstance;
import io.stillpoint.mongodb.MongoInstances;
import io.stillpoint.mongodb.database.StepListener;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Backs up a table on a MongoDB with a two-second snapshot window. */
@Tag("BKP-3")
@Tag("slow")
class MongoBackupTest extends BackupFixture {
  @Test
  void failsOnceAndNamesTheSetting() throws IOException {
    try (ReplicaSet replicas =
            new ReplicaSet(1, "--setParameter=minSnapshotHistoryWindowInSeconds=2");
        MongoInstance mongo =
            MongoInstances.open(
                MongoInstances.settings(
                    List.of("instance=far", "uri=" + replicas.uri(), "database=backup")),
                StepListener.NONE)) {
      server.engine.addAndAwait("far", backend.decorate(unused -> mongo.storage()));
      server.directory.addSnapshots(mongo.snapshots(), TestEngine.properties("far"));
      server.createTable("Far", 60, 390_000);
      String id = server.backups.create(ACCOUNT, "Far", "slow", 2);
      // MongoDB discards history only while writes advance its clock.
      server.jobs.await(
          id,
          running -> {
            server.put("Far", 0, "meanwhile");
            return true;
          });
      assertContains(
          "Raise minSnapshotHistoryWindowInSeconds", server.expect(id, "FAILED").problem());
      assertEquals(List.of(BackupStep.SNAPSHOT_OPENED), server.steps);
      assertEquals(List.of(), server.files());
    }
  }
}
