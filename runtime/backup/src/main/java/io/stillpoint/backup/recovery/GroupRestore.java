package io.stillpoint.backup.recovery;

import io.stillpoint.api.storage.TableId;
import io.stillpoint.backup.BackupService;
import io.stillpoint.backup.admin.DisasterRecovery.CutSummary;
import io.stillpoint.backup.admin.DisasterRecovery.Group;
import io.stillpoint.backup.admin.DisasterRecovery.GroupRequest;
import io.stillpoint.backup.continuous.ContinuousBackups;
import io.stillpoint.backup.continuous.Cut;
import io.stillpoint.backup.continuous.RecoveryWindow;
import io.stillpoint.backup.continuous.TableArchives;
import io.stillpoint.backup.job.BackupJob;
import io.stillpoint.backup.job.BackupQueue;
import io.stillpoint.backup.request.BackupAdmin;
import io.stillpoint.backup.request.BackupOperations;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.JobState.Stage;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.catalog.TableRegistration;
import io.stillpoint.engine.dynamodb.TableApi;
import io.stillpoint.engine.feature.TableLookup;
import io.stillpoint.format.table.RestoreSummary;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.protocol.model.RestoreTableToPointInTime;
import io.stillpoint.protocol.model.TableRef;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Restores several tables to one {@link Cut} under new names, with an ordinary restore job for
 * each. A copy that an earlier call has begun is recognized by its job, which is kept for two days.
 * Blocks.
 *
 * @param calls supplies a context in the request's account for each lookup
 */
record GroupRestore(
    BackupService service,
    BackupOperations operations,
    TableApi tables,
    TableLookup lookup,
    GroupRequest request,
    Supplier<CallContext> calls) {

  Group start() {
    boolean all = request.tables().isEmpty();
    Set<String> sources = new TreeSet<>(all ? archivedTables() : request.tables());
    if (sources.isEmpty()) {
      throw new AdminException("No table has an archive of that time. See archive:list.");
    }
    List<RecoveryWindow> archives = sources.stream().map(this::findArchive).toList();
    Cut cut = findCut(archives);
    List<String> jobs = new ArrayList<>();
    List<BackupJob.Restore> missing = new ArrayList<>();
    for (RecoveryWindow archive : archives) {
      BackupJob.Restore job =
          service
              .submitter()
              .newRestore(
                  operations.planRestore(
                      archive, BackupAdmin.target(copyOf(archive.table().name())), cut.time()),
                  new BackupJob.Restore.FromArchive(archive.source(cut)),
                  /* from= */ null);
      tables
          .findIfPresent(TableRef.of(job.table().name()), calls.get())
          .ifPresentOrElse(
              copy -> jobFilling(copy.definition(), archive, cut).ifPresent(jobs::add),
              () -> missing.add(job));
    }
    missing.forEach(job -> jobs.add(operations.startRestore(job, request.instance()).id()));
    List<String> copies = sources.stream().map(this::copyOf).toList();
    List<String> omitted =
        lookup.registrations().stream()
            .filter(table -> all && table.account().equals(request.account()))
            .map(TableRegistration::name)
            .filter(name -> !sources.contains(name) && !copies.contains(name))
            .sorted()
            .toList();
    return new Group(new CutSummary(cut.time(), cut.exact()), copies, jobs, omitted);
  }

  private String copyOf(String table) {
    return table + request.suffix();
  }

  /**
   * Returns the names of the tables that had point-in-time recovery at the requested time. Includes
   * those whose archives are damaged or have yet to reach it, so that they fail the request.
   */
  private List<String> archivedTables() {
    // Ask the registry: this server has no archiver for a table whose instance it has yet to reach.
    Set<TableId> existing =
        lookup.registrations().stream().map(TableRegistration::table).collect(Collectors.toSet());
    List<String> names = new ArrayList<>();
    for (ContinuousBackups.Stored archive : service.continuous().list(service.store(null))) {
      TableName table = TableName.ofFolder(archive.folder());
      RecoveryWindow window = archive.window();
      if (table.account().equals(request.account())
          && (window == null || isOfTime(window, existing.contains(window.table().id())))) {
        names.add(table.name());
      }
    }
    return names;
  }

  private boolean isOfTime(RecoveryWindow window, boolean exists) {
    Instant time = request.time();
    boolean reaches =
        time == null ? exists : window.contains(time) || (exists && time.isAfter(window.latest()));
    return reaches && !TableArchives.wasDisabled(window.table(), tables, calls.get());
  }

  private RecoveryWindow findArchive(String table) {
    return operations.findArchive(
        new RestoreTableToPointInTime(
            TableRef.named(table), request.time(), BackupAdmin.target(copyOf(table))),
        calls.get());
  }

  private Cut findCut(List<RecoveryWindow> archives) {
    Instant limit = Objects.requireNonNullElse(request.time(), Instant.MAX);
    Cut cut = Cut.find(service.store(null), archives, limit);
    for (RecoveryWindow archive : archives) {
      String table = archive.table().name();
      if (!cut.isServedBy(archive)) {
        throw new AdminException(
            "The archive of '%s' begins after the cut at %s. Choose a later time, or leave it out."
                .formatted(table, cut.time()));
      } else if (cut.losesMuchOf(archive.latest(), request.time(), service.now())) {
        throw new AdminException(
            ("The cut may leave out over a minute of '%s', because an archive lags, a clock was"
                    + " wrong or a database was restored. Restore the tables one by one, which can"
                    + " split transactions. Or, to accept the cut, give its time: %s.")
                .formatted(table, cut.time()));
      }
    }
    return cut;
  }

  /**
   * Returns the job that fills an existing copy, or empty if the copy is complete.
   *
   * @throws AdminException if the table is not the planned copy
   */
  private Optional<String> jobFilling(TableDefinition copy, RecoveryWindow archive, Cut cut) {
    // A table that was restored alone has the same summary, but was cut by the time of its log.
    BackupQueue.Entry restore =
        service.jobs().all().stream()
            .filter(entry -> entry.job().table().id().equals(copy.id()))
            .filter(entry ->
                entry.job() instanceof BackupJob.Restore job
                    && job.sourceStore() == null
                    && job.source() instanceof BackupJob.Restore.FromArchive(String source)
                    && archive.isCutSource(source))
            .findAny()
            .orElseThrow(() ->
                new AdminException(
                    "The table '" + copy.name() + "' exists. Choose another suffix."));
    Instant time = copy.setting(RestoreSummary.SETTING).orElseThrow().time();
    if (!time.equals(cut.time())) {
      throw new AdminException(
          "The table '%s' is a copy as of %s. Choose another suffix, or that time."
              .formatted(copy.name(), time));
    } else if (copy.status() == TableStatus.DELETING) {
      throw new AdminException(
          "The table '" + copy.name() + "' is being deleted. Try again shortly.");
    }
    return Optional.of(restore.job().id()).filter(id -> !restore.report().endedAs(Stage.COMPLETED));
  }
}
