package io.stillpoint.triggers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.Job;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.admin.Problem;
import io.stillpoint.engine.admin.Progress;
import io.stillpoint.engine.changelog.Bookmark;
import io.stillpoint.engine.job.JobReport;
import io.stillpoint.triggers.admin.Triggers;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("HA-1")
class TriggerStatusTest {
  private static final ShardState CAUGHT_UP =
      ShardState.startingAt(new Bookmark(7, 9), Optional.empty());

  @Test
  void countsSilenceOfOwnerAsLag() {
    assertEquals(Duration.ofSeconds(25), lagAfter(Duration.ofSeconds(25), CAUGHT_UP));
  }

  @Test
  void showsNoLagBetweenRenewals() {
    assertEquals(Duration.ZERO, lagAfter(Duration.ofSeconds(9), CAUGHT_UP));
  }

  @Test
  void showsNoLagAfterEndOfStream() {
    assertEquals(Duration.ZERO, lagAfter(Duration.ofSeconds(25), CAUGHT_UP.ended()));
  }

  private static Duration lagAfter(Duration silence, ShardState shard) {
    Instant now = Instant.now();
    var definition =
        new Triggers.Definition(
            "0",
            "Music",
            "",
            "",
            1,
            Duration.ZERO,
            "",
            0,
            List.of(),
            Duration.ZERO,
            Optional.empty());
    var trigger =
        new Trigger("t", definition, TableId.random(), "", "", 1, shard.next(), Optional.empty());
    var job =
        new Job("t", "", Bytes.EMPTY, Job.State.CLAIMED, 1, "", Bytes.EMPTY, false, Bytes.EMPTY);
    var report =
        new JobReport(
            job, Progress.NONE, 0, now, silence, Problem.NONE, Optional.empty(), Optional.empty());
    return new TriggerStatus(trigger, Optional.of(report), List.of(shard), List.of())
        .summarize(now)
        .lag();
  }
}
