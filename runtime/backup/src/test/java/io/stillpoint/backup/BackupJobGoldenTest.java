package io.stillpoint.backup;

import static io.stillpoint.engine.codec.Golden.TABLE;
import static io.stillpoint.engine.codec.Golden.TABLE_ID;
import static io.stillpoint.engine.codec.Golden.assertSameBytes;
import static io.stillpoint.engine.codec.Golden.assertSameFields;
import static io.stillpoint.engine.codec.Golden.day;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.backup.admin.SourceStore;
import io.stillpoint.backup.files.SourceCursor.Checkpoint;
import io.stillpoint.backup.verify.ScanPosition;
import io.stillpoint.backup.verify.Verification;
import io.stillpoint.engine.codec.Golden;
import io.stillpoint.engine.deployment.SensitiveRecord;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("RT-12")
class BackupJobGoldenTest {

  private static final BackupJob IMPORT =
      new BackupJob(
          "01767225600000-0000002a",
          BackupJob.Kind.IMPORT,
          TABLE,
          Map.of(BackupJob.Parameter.PATH, "/data/in"));

  private static final Verification RESULT =
      new Verification(TABLE_ID, true, day(1), 3, 2, 1, List.of("first", "second"));

  @Test
  void verification() {
    assertSameBytes("verification.json", RESULT, Verification.CODEC);
  }

  @Test
  void verificationCheckpoint() {
    assertSameBytes(
        "verification-checkpoint.json",
        new VerifyHandler.ResumePoint(new ScanPosition(16, Golden.KEY), 5, RESULT, null),
        VerifyHandler.ResumePoint.CODEC);
  }

  @Test
  void verificationCheckpointWithoutPosition() {
    var point = new VerifyHandler.ResumePoint(null, 5, RESULT, null);
    Bytes stored = VerifyHandler.ResumePoint.CODEC.encode(point);
    assertEquals(point, VerifyHandler.ResumePoint.CODEC.decode(stored));
  }

  @Test
  void request() {
    assertSameBytes("backup-request.json", IMPORT, BackupJob.CODEC);
  }

  /** A server of 0.1.0 refuses the STORE, unless there is a SOURCE. */
  @Test
  void restoreFromSourceStore() {
    BackupJob job =
        new BackupJob(IMPORT.id(), BackupJob.Kind.RESTORE, TABLE, Map.of())
            .with(BackupJob.Parameter.SOURCE, "time and folder")
            .from(
                new SourceStore(
                    "s3://bucket/prefix",
                    Map.of("store.accessKey", "id", "store.secretKey", "env:SECRET")));
    assertSameFields("source-restore-request.json", job, BackupJob.CODEC);
    assertEquals(
        new SensitiveRecord("restore/" + job.id(), Golden.read("signed-restore.json").utf8()),
        job.sensitivePart().orElseThrow());
  }

  @Test
  void loadCheckpoint() {
    assertSameBytes(
        "restore-checkpoint.json",
        new LoadCheckpoint(Phase.COPYING, 5, "f1", new Checkpoint(6, 7, 8, 9, 10, "bad")),
        LoadCheckpoint.CODEC);
  }

  @Test
  void writeCheckpoint() {
    assertSameBytes(
        "backup-checkpoint.json",
        new WriteCheckpoint(Phase.MERGING, day(1), "{}"),
        WriteCheckpoint.CODEC);
  }

  @Test
  void deletionCheckpoint() {
    assertSameBytes("deletion-checkpoint.json", "data/1.json.gz", DeleteHandler.CHECKPOINT);
  }

  /** A signature is valid only for these exact bytes. */
  @Test
  void signedPartOfAnImport() {
    assertEquals(
        new SensitiveRecord(
            "import/01767225600000-0000002a", Golden.read("signed-import.json").utf8()),
        IMPORT.sensitivePart().orElseThrow());
  }

  @Test
  void signedPartOfADeletion() {
    Bytes content = Golden.read("signed-deletion.json");
    assertEquals(
        new SensitiveRecord("deletion/" + content.sha256().hex(), content.utf8()),
        new BackupJob(IMPORT.id(), BackupJob.Kind.DELETE, TABLE, Map.of())
            .with(BackupJob.Parameter.STORE, "/mnt/backups")
            .with(BackupJob.Parameter.FOLDER, "backups/000000000000/Music/01767225500000-00000001/")
            .deletionRecord());
  }
}
