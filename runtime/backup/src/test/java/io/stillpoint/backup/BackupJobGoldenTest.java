package io.stillpoint.backup;

import static io.stillpoint.engine.codec.Golden.TABLE;
import static io.stillpoint.engine.codec.Golden.TABLE_ID;
import static io.stillpoint.engine.codec.Golden.assertSameBytes;
import static io.stillpoint.engine.codec.Golden.day;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.backup.files.SourceCursor.Checkpoint;
import io.stillpoint.backup.verify.ScanPosition;
import io.stillpoint.backup.verify.Verification;
import io.stillpoint.engine.admin.Problem;
import io.stillpoint.engine.catalog.SensitiveRecord;
import io.stillpoint.engine.codec.Golden;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("RT-12")
class BackupJobGoldenTest {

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
        new VerifyHandler.ResumePoint(new ScanPosition(16, Golden.KEY), 4, 5, RESULT),
        VerifyHandler.ResumePoint.CODEC);
  }

  @Test
  void verificationCheckpointWithoutPosition() {
    var point = new VerifyHandler.ResumePoint(null, 4, 5, RESULT);
    Bytes stored = VerifyHandler.ResumePoint.CODEC.encode(point);

    assertEquals(point, VerifyHandler.ResumePoint.CODEC.decode(stored));
  }

  private static BackupJob importJob(Problem problem, int verifiedParts, Checkpoint checkpoint) {
    var activity = new JobStatus.Activity(JobStatus.Phase.COPYING, day(1), 2, 3, 4);
    return new BackupJob(
        "01767225600000-0000002a",
        BackupJob.Kind.IMPORT,
        TABLE,
        Map.of(BackupJob.Parameter.PATH, "/data/in"),
        new JobStatus(
            JobStatus.State.RUNNING,
            problem,
            1,
            activity,
            verifiedParts,
            checkpoint,
            "f1",
            null,
            day(2)),
        7);
  }

  private static BackupJob decode(Bytes stored) {
    return BackupJob.decode(stored, 7);
  }

  @Test
  void job() {
    Checkpoint checkpoint = new Checkpoint(6, 7, 8, 9, 10, "bad");
    assertSameBytes(
        "backup-job.json",
        importJob(new Problem(Problem.Code.WAITING, "later", "why"), 5, checkpoint),
        BackupJobGoldenTest::decode,
        BackupJob::encode);
  }

  /** A signature is valid only for these exact bytes. */
  @Test
  void signedPartOfAnImport() {
    assertEquals(
        new SensitiveRecord(
            "import/01767225600000-0000002a", Golden.read("signed-import.json").utf8()),
        decode(Golden.read("backup-job.json")).sensitivePart().orElseThrow());
  }
}
