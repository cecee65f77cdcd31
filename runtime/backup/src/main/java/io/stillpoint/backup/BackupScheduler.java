package io.stillpoint.backup;

import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.backup.BackupCatalog.Backup;
import io.stillpoint.backup.BackupJob.Parameter;
import io.stillpoint.backup.config.Schedule;
import io.stillpoint.backup.config.Schedule.Task;
import io.stillpoint.backup.continuous.RestoreSource;
import io.stillpoint.backup.files.BackupInfo;
import io.stillpoint.backup.files.Fork;
import io.stillpoint.backup.store.BackupException;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.TableRegistration;
import io.stillpoint.format.table.ChangeLogSettings;
import io.stillpoint.protocol.error.ServiceException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Starts scheduled backups and verifications, and deletes backups beyond their retention. It keeps
 * no state, and every server runs it.
 */
record BackupScheduler(BackupContext context, BackupService service) {
  /** The longest interval between attempts for one table, until a period has its backup. */
  private static final Duration RETRY_INTERVAL = Duration.ofHours(1);

  /** Applies all schedules and returns a message for each table that failed. */
  List<String> run(Instant now) {
    List<String> problems = new ArrayList<>();
    List<BackupInfo> surplus = new ArrayList<>();
    for (Schedule schedule : context.stores().settings().schedules()) {
      // Group by table ID, so that a new table never displaces the backups of a deleted namesake.
      Map<TableId, List<Backup>> backups =
          context.catalog().list().stream()
              .filter(backup -> backup.info().schedule().equals(schedule.name()))
              .collect(Collectors.groupingBy(backup -> backup.info().table().id()));
      boolean backsUp = schedule.task() == Task.BACKUP;
      Set<TableId> verified = backsUp ? Set.of() : verified(schedule, now);
      for (TableRegistration table : context.host().registrations()) {
        if (!schedule.covers(table.name())) {
          continue;
        }
        try {
          if (backsUp) {
            surplus.addAll(
                apply(schedule, table, backups.getOrDefault(table.table(), List.of()), now));
          } else if (!verified.contains(table.table())) {
            start(schedule, table, now);
          }
        } catch (StorageException | ServiceException | BackupException e) {
          problems.add(
              "Schedule '"
                  + schedule.name()
                  + (backsUp ? "' cannot back up '" : "' cannot verify '")
                  + table.name()
                  + "': "
                  + e.getMessage());
        }
      }
    }
    problems.addAll(deleteUnlessKept(surplus));
    return problems;
  }

  /** Deletes the system backups that have expired, and returns a message for each failure. */
  List<String> expire(Instant now) {
    return deleteUnlessKept(
        context.catalog().list().stream()
            .map(Backup::info)
            .filter(backup -> backup.expiry() != null && now.isAfter(backup.expiry()))
            .toList());
  }

  private List<String> deleteUnlessKept(List<BackupInfo> backups) {
    List<String> problems = new ArrayList<>();
    Set<String> kept = backups.isEmpty() ? Set.of() : Fork.keptFolders(context.stores().store());
    for (BackupInfo backup : backups) {
      try {
        // Unlike a user, retention deletes no backup whose manifest it cannot read.
        if (!kept.contains(backup.folder())
            && !service.isInUse(backup)
            && context.catalog().confirm(backup)) {
          service.delete(backup);
        }
      } catch (ServiceException | BackupException e) {
        problems.add("Cannot delete the expired backup " + backup.id() + ": " + e.getMessage());
      }
    }
    return problems;
  }

  /** Starts a backup if this period needs one, and returns the table's surplus, oldest first. */
  private List<BackupInfo> apply(
      Schedule schedule, TableRegistration table, List<Backup> backups, Instant now) {
    List<BackupInfo> complete =
        backups.stream()
            .filter(backup -> backup.state() == BackupCatalog.State.AVAILABLE)
            .map(Backup::info)
            .sorted(Comparator.comparing(RestoreSource.Backup::new, RestoreSource.ORDER))
            .toList();
    Instant period = schedule.periodStart(now);
    boolean beingCreated = complete.size() < backups.size();
    boolean periodHasBackup =
        complete.stream().anyMatch(backup -> schedule.periodStart(backup.created()).equals(period));
    if (!beingCreated && !periodHasBackup) {
      start(schedule, table, now);
    }
    // A writer of the database can add newer backups, so their number alone must not decide.
    return complete.subList(0, Math.max(0, complete.size() - schedule.keep())).stream()
        .filter(backup -> !schedule.isRecent(backup.created(), now))
        .toList();
  }

  /** Returns the tables whose verification is running, or has started in this period. */
  private Set<TableId> verified(Schedule schedule, Instant now) {
    // Read the jobs first. A job that finishes in between has then stored its result.
    Set<TableId> tables = new HashSet<>();
    context
        .jobs()
        .active(job -> job.kind() == BackupJob.Kind.VERIFY)
        .forEach(job -> tables.add(job.table().id()));
    new Verifications(context.host())
        .list().stream()
            .filter(last -> last.archive() == (schedule.task() == Task.VERIFY_ARCHIVE))
            .filter(last -> !last.time().isBefore(schedule.periodStart(now)))
            .forEach(last -> tables.add(last.table()));
    return tables;
  }

  private void start(Schedule schedule, TableRegistration table, Instant now) {
    Instant period = schedule.periodStart(now);
    BackupJob.Kind kind =
        schedule.task() == Task.BACKUP ? BackupJob.Kind.BACKUP : BackupJob.Kind.VERIFY;
    boolean archive = schedule.task() == Task.VERIFY_ARCHIVE;
    // The job ID consists of the due time and the suffix. All servers compute the same ID within a
    // retry interval, so the queue accepts one job. The epoch keeps the ID unique after a database
    // restore.
    long elapsedIntervals = Duration.between(period, now).dividedBy(RETRY_INTERVAL);
    Instant due = period.plus(RETRY_INTERVAL.multipliedBy(elapsedIntervals));
    int suffix =
        (table.table()
                + schedule.name()
                + context.host().metadata().call(CoordinationStore::epoch).incarnation())
            .hashCode();
    context
        .host()
        .locate(table)
        .filter(LocatedTable::serves)
        .filter(located -> !located.definition().isIncompleteCopy())
        .filter(located -> !archive || ChangeLogSettings.of(located.definition()).hasRecovery())
        .ifPresent(located ->
            service.start(
                BackupJob.create(kind, located.definition(), due, suffix)
                    .with(Parameter.ARCHIVE, archive ? "true" : null)
                    .with(Parameter.SCHEDULE, schedule.name())
                    .with(Parameter.NAME, "scheduled-" + schedule.name())));
  }
}
