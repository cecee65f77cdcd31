package io.stillpoint.engine.job;

import static io.stillpoint.engine.codec.Golden.assertSameBytes;
import static io.stillpoint.engine.codec.Golden.day;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.Job;
import io.stillpoint.engine.admin.Problem;
import io.stillpoint.engine.admin.Progress;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("RT-12")
class JobProgressGoldenTest {
  private static JobProgress decode(Bytes stored) {
    return JobProgress.of(
        new Job(
            "id", "queue", Bytes.EMPTY, Job.State.CLAIMED, 1, "owner", stored, false, Bytes.EMPTY));
  }

  @Test
  void progress() {
    Problem waiting = Problem.forOperator(Problem.Code.WAITING, "why");
    Progress work = new Progress(4, 5, Duration.ofMillis(6));
    assertSameBytes(
        "job-progress.json",
        new JobProgress(Bytes.utf8("c"), 3, waiting, work, day(1)),
        JobProgressGoldenTest::decode,
        JobProgress::encode);
  }
}
