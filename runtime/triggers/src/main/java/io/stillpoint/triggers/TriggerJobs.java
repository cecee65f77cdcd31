package io.stillpoint.triggers;

import io.stillpoint.api.coordination.Job;
import io.stillpoint.engine.admin.Problem;
import io.stillpoint.engine.admin.Progress;
import io.stillpoint.engine.deployment.MetadataCollection;
import io.stillpoint.engine.job.JobDescription;
import io.stillpoint.engine.job.JobHandler;
import io.stillpoint.engine.job.JobKind;
import io.stillpoint.engine.job.JobReport;
import io.stillpoint.format.table.StreamDefinition;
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
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The kind of the triggers' jobs.
 *
 * @param wakeUp ends the wait of the job with an ID
 */
record TriggerJobs(TriggerContext context, Consumer<String> wakeUp) implements JobKind {
  static final Duration LEASE = Duration.ofSeconds(20);

  private static final Duration EXPIRY_WARNING = StreamDefinition.RETENTION.dividedBy(2);

  @Override
  public MetadataCollection queue() {
    return MetadataCollection.TRIGGER_JOBS;
  }

  @Override
  public int maxActiveJobs() {
    return Integer.MAX_VALUE;
  }

  @Override
  public JobHandler resume(Job job, JobHandler.Attempt attempt) {
    return new TriggerHandler(context, job, () -> wakeUp.accept(job.id()));
  }

  @Override
  public JobDescription describe(JobReport report) {
    Summary trigger = summarize(report.job(), UnaryOperator.identity());
    return new JobDescription(
            Trigger.KIND, "Trigger of " + trigger.definition().table(), trigger.state())
        .table(trigger.definition().account(), trigger.definition().table())
        .progress(new Progress(trigger.delivered(), 0, Duration.ZERO), 0)
        .problem(Problem.forOperator(Problem.Code.FAILURE, trigger.problem()));
  }

  @Override
  public String cancelAdvice(Job job) {
    return "Run trigger:delete " + job.id() + ".";
  }

  /** Includes what only the runner knows, such as a stall. */
  Summary summarize(JobReport report) {
    return summarize(report.job(), report::explain);
  }

  private Summary summarize(Job job, UnaryOperator<Optional<String>> explain) {
    Trigger trigger = Trigger.of(job);
    List<ShardState> shards = trigger.shardsAt(job.progress());
    ShardState worst = Collections.max(shards, Comparator.comparing(ShardState::state));
    Instant now = context.host().clock().instant();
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
                  + job.id()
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
    return new Summary(
        job.id(),
        trigger.definition(),
        worst.state(),
        shards.stream().mapToLong(ShardState::delivered).sum(),
        shards.stream().mapToLong(ShardState::deadLetters).sum(),
        lag,
        explain.apply(problem));
  }
}
