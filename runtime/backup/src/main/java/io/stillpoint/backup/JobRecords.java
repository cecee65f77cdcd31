package io.stillpoint.backup;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.Job;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.admin.Problem;
import io.stillpoint.engine.catalog.Metadata;
import io.stillpoint.engine.catalog.SensitiveRecord;
import io.stillpoint.engine.feature.FeatureHost;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.engine.time.EngineClock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Keeps {@link BackupJob} records in the metadata store. Methods block and fail as those of {@link
 * FeatureHost} do. Thread-safe.
 */
public final class JobRecords {
  public static final String QUEUE = "backup";
  static final String COLLECTION = "backup-job";
  private static final int MAX_ACTIVE = 10_000;

  private final Metadata metadata;
  private final EngineClock clock;

  public JobRecords(FeatureHost host) {
    metadata = host.metadata();
    clock = host.clock();
  }

  /**
   * Queues a job. The queue entry holds the initial record, so this single write accepts the job.
   */
  void submit(BackupJob job) {
    metadata.call(
        (store, deadline) ->
            store.jobs().add(queueId(job.id()), QUEUE, job.encode(), Duration.ZERO, deadline));
  }

  /** Returns the job that an entry of the queue holds, with its initial status. */
  public static BackupJob requestOf(Job queued) {
    return BackupJob.decode(queued.payload(), 0);
  }

  static String queueId(String id) {
    return QUEUE + "/" + id;
  }

  public Optional<BackupJob> find(String id) {
    if (!id.matches("\\d{14}-\\p{XDigit}{8}")) {
      return Optional.empty();
    }
    return findStored(id)
        .or(
            () ->
                metadata
                    .call((store, deadline) -> store.jobs().find(queueId(id), deadline))
                    .flatMap(this::current));
  }

  private Optional<BackupJob> findStored(String id) {
    return metadata.get(COLLECTION, id).map(JobRecords::decode);
  }

  /** Returns the record of a queue's entry, or empty if the job is done and its record purged. */
  Optional<BackupJob> current(Job queued) {
    BackupJob initial = requestOf(queued);
    return findStored(initial.id())
        .or(() -> queued.state() == Job.State.DONE ? Optional.empty() : Optional.of(initial));
  }

  /**
   * Returns the unfinished jobs that match a filter, which may examine everything except the
   * status.
   */
  public List<BackupJob> active(Predicate<BackupJob> filter) {
    return queue().stream()
        .filter(queued -> filter.test(requestOf(queued)))
        .flatMap(queued -> current(queued).stream())
        .filter(job -> !job.status().isFinished())
        .toList();
  }

  /** Returns the tables of the jobs in the queue, with one call to the metadata store. */
  public Set<TableId> queuedTables() {
    return queue().stream()
        .map(queued -> requestOf(queued).table().id())
        .collect(Collectors.toSet());
  }

  private List<Job> queue() {
    return metadata.call((store, deadline) -> store.jobs().unfinished(QUEUE, MAX_ACTIVE, deadline));
  }

  /** Returns what needs a signature in the unfinished jobs. */
  List<SensitiveRecord> sensitiveParts() {
    return active(job -> true).stream().flatMap(job -> job.sensitivePart().stream()).toList();
  }

  /** Returns the jobs that finished after a time, oldest first. */
  List<BackupJob> finishedAfter(Instant time) {
    return metadata.list(COLLECTION, "", JobRecords::decode).stream()
        .filter(job -> job.status().isFinished() && job.status().updated().isAfter(time))
        .toList();
  }

  /** Returns the unfinished and the retained jobs, oldest first. */
  public List<BackupJob> all() {
    Map<String, BackupJob> jobs = new TreeMap<>();
    active(job -> true).forEach(job -> jobs.put(job.id(), job));
    metadata.list(COLLECTION, "", JobRecords::decode).forEach(job -> jobs.put(job.id(), job));
    return List.copyOf(jobs.values());
  }

  /**
   * Returns whether a backup that a user requested still needs a table. Scheduled backups do not
   * count.
   */
  public boolean isBeingBackedUp(TableId table) {
    return isRunning(table, Set.of(BackupJob.Kind.BACKUP));
  }

  /** Returns whether an export needs a table. One that reads the archive does not count. */
  public boolean isBeingExported(TableId table) {
    return isRunning(table, Set.of(BackupJob.Kind.EXPORT));
  }

  /** Returns whether a restore or import is filling a table. */
  public boolean isBeingLoaded(TableId table) {
    return isRunning(table, Set.of(BackupJob.Kind.RESTORE, BackupJob.Kind.IMPORT));
  }

  private boolean isRunning(TableId table, Set<BackupJob.Kind> kinds) {
    return active(
            job ->
                job.table().id().equals(table)
                    && kinds.contains(job.kind())
                    && !(job.kind() == BackupJob.Kind.EXPORT
                        && job.get(BackupJob.Parameter.TIME) != null)
                    && job.get(BackupJob.Parameter.SCHEDULE) == null)
        .stream()
        .anyMatch(job -> job.status().state() == JobStatus.State.RUNNING);
  }

  /**
   * Stores a new status, or throws {@code StaleRevisionException} if the record has changed since
   * it was read.
   */
  BackupJob save(BackupJob job, JobStatus next) {
    JobStatus status = next.withUpdated(clock.instant());
    Bytes value = job.with(status, 0).encode();
    VersionedRow row =
        metadata.call(
            (store, deadline) ->
                job.revision() == 0
                    ? store.keyValues().create(COLLECTION, job.id(), value, deadline)
                    : store
                        .keyValues()
                        .update(COLLECTION, job.id(), job.revision(), value, deadline));
    return job.with(status, row.revision());
  }

  /** Asks a job to stop and remove its partial work. Returns false if it is not running. */
  public boolean cancel(String id) {
    return stop(id, JobStatus.CANCELED);
  }

  boolean stop(String id, Problem reason) {
    Deadline deadline = TableData.defaultDeadline();
    while (true) {
      try {
        return find(id)
            .filter(job -> job.status().state() == JobStatus.State.RUNNING)
            .map(job -> save(job, job.status().withState(JobStatus.State.STOPPING, reason)))
            .isPresent();
      } catch (StaleRevisionException e) {
        if (deadline.hasPassed()) {
          throw e;
        }
      }
    }
  }

  /** Deletes old records. DynamoDB lists imports and exports for 90 days. */
  void purge(Instant now) {
    for (BackupJob job : all()) {
      int days = job.get(BackupJob.Parameter.BUCKET) != null ? 90 : 2;
      if (job.status().isFinished()
          && job.status().updated().plus(Duration.ofDays(days)).isBefore(now)) {
        metadata.delete(COLLECTION, job.id());
      }
    }
  }

  private static BackupJob decode(VersionedRow row) {
    return BackupJob.decode(row.value(), row.revision());
  }
}
