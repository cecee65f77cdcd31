package io.stillpoint.engine.job;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.Job;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import java.util.Map;

/**
 * What the runner stores as a job's {@linkplain Job#progress progress}, for the next owner and for
 * each server's {@link JobMonitor}.
 *
 * @param checkpoint the handler's checkpoint
 * @param advances the number of steps that advanced the job or found that it was not its turn
 * @param problem the last failure or obstacle since then, or empty
 */
record JobProgress(Bytes checkpoint, long advances, String problem) {
  private static final int MAX_PROBLEM_LENGTH = 2_000;

  static JobProgress of(Job job) {
    Map<String, AttributeValue> item =
        job.progress().isEmpty() ? Map.of() : CanonicalJson.decodeItem(job.progress());
    if (item.get("checkpoint") instanceof AttributeValue.B checkpoint
        && item.get("advances") instanceof AttributeValue.N advances
        && item.get("problem") instanceof AttributeValue.B problem) {
      return new JobProgress(
          checkpoint.value(), advances.value().longValueExact(), problem.value().utf8());
    }
    // A new job has no progress, and earlier versions stored a backfill's checkpoint directly.
    return new JobProgress(job.progress(), 0, "");
  }

  JobProgress advancedTo(Bytes next) {
    return new JobProgress(next, advances + 1, "");
  }

  /** Returns this progress with a new problem. An empty one keeps the last. */
  JobProgress withProblem(String next) {
    return next.isEmpty()
        ? this
        : new JobProgress(
            checkpoint, advances, next.substring(0, Math.min(next.length(), MAX_PROBLEM_LENGTH)));
  }

  /** Returns the job as its handler sees it, with the checkpoint as its progress. */
  static Job forHandler(Job job) {
    return new Job(
        job.id(),
        job.queue(),
        job.payload(),
        job.state(),
        job.generation(),
        job.owner(),
        of(job).checkpoint(),
        job.cancelled(),
        job.result());
  }

  Bytes encode() {
    return CanonicalJson.encode(
        Map.of(
            "checkpoint", AttributeValue.b(checkpoint),
            "advances", AttributeValue.n(advances),
            "problem", AttributeValue.b(Bytes.utf8(problem))));
  }
}
