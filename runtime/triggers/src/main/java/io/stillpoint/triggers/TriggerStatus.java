package io.stillpoint.triggers;

import io.stillpoint.engine.admin.Problem;
import io.stillpoint.engine.job.JobReport;
import io.stillpoint.format.table.StreamDefinition;
import io.stillpoint.triggers.admin.Triggers.LastError;
import io.stillpoint.triggers.admin.Triggers.State;
import io.stillpoint.triggers.admin.Triggers.Summary;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A trigger as of its last checkpoint.
 *
 * @param job empty until a server has added the job, or added it again after a restore
 * @param rollbacks those of its table that no operator has acknowledged
 */
record TriggerStatus(
    Trigger trigger, Optional<JobReport> job, List<ShardState> shards, List<String> rollbacks) {
  static final String ROLLED_BACK =
      "The table's database was rolled back, so the function may have seen writes that are gone.";

  private static final Duration EXPIRY_WARNING = StreamDefinition.RETENTION.dividedBy(2);

  /**
   * Includes what only the runner knows, such as a stall.
   *
   * @param isolation why this server runs no trigger
   */
  Summary summarizeWithJob(Instant now, Optional<String> isolation) {
    if (isolation.isPresent()) {
      return summarize(now, known -> isolation.map(reason -> "It is waiting. " + reason));
    }
    return summarize(
        now,
        known ->
            job.isPresent()
                ? job.get().explain(known)
                : Problem.join(known, Optional.of("Its job has not started.")));
  }

  Summary summarize(Instant now) {
    return summarize(now, UnaryOperator.identity());
  }

  private Summary summarize(Instant now, UnaryOperator<Optional<String>> explain) {
    ShardState worst = Collections.max(shards, Comparator.comparing(ShardState::state));
    Instant oldest =
        shards.stream()
            .flatMap(shard -> Stream.ofNullable(shard.waitingSince()))
            .reduce(now, BinaryOperator.minBy(Comparator.naturalOrder()));
    Duration lag = Duration.between(oldest, now);
    Optional<String> problem = worst.problem();
    if (worst.state() == State.ENDED) {
      problem =
          Optional.of(
              "Its stream has ended, and a new one needs a new trigger. Run trigger:delete "
                  + trigger.id()
                  + ".");
    } else if (worst.state() != State.GAP && lag.compareTo(EXPIRY_WARNING) > 0) {
      problem =
          Problem.join(
              problem,
              Optional.of(
                  "Undelivered records begin to expire at "
                      + oldest.plus(StreamDefinition.RETENTION).truncatedTo(ChronoUnit.SECONDS)
                      + "."));
    }
    List<Tally> tallies = shards.stream().map(ShardState::tally).toList();
    return new Summary(
        trigger.id(),
        trigger.definition(),
        worst.state(),
        tallies.stream().mapToLong(Tally::delivered).sum(),
        tallies.stream().mapToLong(Tally::filtered).sum(),
        tallies.stream().mapToLong(Tally::deadLetters).sum(),
        worst.state() == State.ENDED ? lag : Collections.max(List.of(lag, unattendedTime())),
        Problem.join(
            rollbacks.isEmpty() ? Optional.empty() : Optional.of(ROLLED_BACK + " Run recover."),
            explain.apply(problem)),
        tallies.stream()
            .flatMap(tally -> Stream.ofNullable(tally.lastError()))
            .max(Comparator.comparing(LastError::time)));
  }

  /**
   * Returns for how long no server has run the trigger, or zero if one does. The last checkpoint
   * says nothing about the writes of that time.
   */
  private Duration unattendedTime() {
    return job.map(JobReport::idle)
        .filter(idle -> idle.compareTo(TriggerJobs.LEASE) >= 0)
        .orElse(Duration.ZERO);
  }
}
