package io.stillpoint.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.stillpoint.backup.monitor.VerificationAdmin;
import io.stillpoint.engine.table.lifecycle.TestEngine;
import io.stillpoint.engine.testing.RestorableHome;
import io.stillpoint.engine.testing.Waits;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores the home instance to a time at which a job was running. */
@Tag("OPS-22")
class RevivedJobTest {
  private RestorableHome home;
  private BackupServer server;

  @BeforeEach
  void start(@TempDir Path folder) {
    home = new RestorableHome(folder);
    server = new BackupServer(folder, home.backend());
    server.createTable(BackupServer.TABLE, 5, 1);
  }

  @AfterEach
  void stop() {
    server.close();
    home.close();
  }

  @Test
  void doesNotResumeACanceledBackup() {
    dumpAt(
        BackupStep.SNAPSHOT_OPENED,
        () ->
            server
                .service
                .jobs()
                .active(job -> true)
                .forEach(job -> server.service.jobs().cancel(job.id())));
    String id = server.expect(server.startBackup(), "CANCELED").id();
    restore();
    BackupServer.assertContains("rolled back", server.expect(id, "FAILED").toString());
    assertEquals(List.of(), server.context.catalog().list());
  }

  @Test
  void keepsABackupThatHadBeenCompleted() {
    dumpAt(BackupStep.SNAPSHOT_OPENED, () -> {});
    String id = server.backUp();
    restore();
    server.expect(id, "COMPLETED");
    server.expect(server.backups.restore(id, "Copy", null), "COMPLETED");
  }

  @Test
  void resumesARestoreThatWasRolledBackWithItsTable() {
    String backup = server.backUp();
    dumpAt(BackupStep.VERIFIED, () -> {});
    String id = server.expect(server.backups.restore(backup, "Copy", null), "COMPLETED").id();
    restore();
    server.expect(id, "COMPLETED");
    BackupServer.assertContains("'Count':5", server.client.ok("Scan", "{'TableName':'Copy'}"));
  }

  @Test
  void startsAVerificationAgain() {
    server.createTable("Slow", 20, 1);
    VerificationAdmin verifier = new VerificationAdmin(server.service, server.engine.host);
    String id = verifier.start(TestEngine.ACCOUNT, "Slow", false, false, 1);
    Waits.await(
        "an item is verified",
        () -> server.service.jobs().find(id).orElseThrow().report().progress().done() > 0);
    home.dump(server.engine);
    Instant rollback = server.engine.clock.instant();
    home.restore();
    server.engine.deployment.timelines.review("local", TestEngine.deadline());
    awaitNoJobs();
    assertFalse(verifier.list().get(0).time().isBefore(rollback));
  }

  private void dumpAt(BackupStep at, Runnable afterward) {
    server.onStep =
        step -> {
          if (step == at) {
            server.onStep = later -> {};
            home.dump(server.engine);
            afterward.run();
          }
        };
  }

  private void restore() {
    Waits.await(
        "the queue is empty", () -> server.engine.jobs.unfinished(BackupQueue.NAME).isEmpty());
    home.restore();
    awaitNoJobs();
  }

  private void awaitNoJobs() {
    Waits.await(
        "the revived job has ended",
        () -> {
          server.engine.clock.advance(Duration.ofMillis(20));
          return server.service.jobs().active(job -> true).isEmpty();
        });
  }
}
