package io.stillpoint.backup.recovery;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.backup.BackupJob;
import io.stillpoint.backup.BackupService;
import io.stillpoint.backup.RecoveredTable;
import io.stillpoint.backup.admin.DisasterRecovery;
import io.stillpoint.backup.continuous.ContinuousBackups;
import io.stillpoint.backup.continuous.RecoveryWindow;
import io.stillpoint.backup.continuous.RestoreSource;
import io.stillpoint.backup.files.SavedState;
import io.stillpoint.backup.request.BackupAdmin;
import io.stillpoint.backup.request.BackupOperations;
import io.stillpoint.backup.store.BackupException;
import io.stillpoint.engine.admin.AdminErrors;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.catalog.TableInfo;
import io.stillpoint.engine.dynamodb.auth.KeyRecovery;
import io.stillpoint.engine.dynamodb.auth.KeyRing;
import io.stillpoint.engine.dynamodb.table.TableOperations;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.format.table.ChangeLogSettings;
import io.stillpoint.format.table.RestoreSummary;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.format.table.TimeToLive;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.error.Throwables;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonFields;
import io.stillpoint.protocol.model.RestoreTableToPointInTime;
import io.stillpoint.protocol.model.TableRef;
import io.stillpoint.protocol.model.UpdateTimeToLive;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Implements {@link DisasterRecovery} with ordinary restore jobs. Each call compares the store with
 * the tables and keys that exist.
 */
@Component(service = DisasterRecovery.class)
public final class DisasterRecoveryAdmin implements DisasterRecovery {
  private static final String STATUS_COMMAND = "backup:restore --all";

  private final BackupService service;
  private final BackupOperations operations;
  private final TableOperations tables;
  private final NameRegistry registry;
  private final KeyRecovery keys;

  @Activate
  public DisasterRecoveryAdmin(
      @Reference BackupService service,
      @Reference BackupOperations operations,
      @Reference TableOperations tables,
      @Reference NameRegistry registry,
      @Reference KeyRing ring) {
    this.service = service;
    this.operations = operations;
    this.tables = tables;
    this.registry = registry;
    keys = new KeyRecovery(ring);
  }

  @Override
  public List<DisasterRecovery.Archive> archives() {
    return summarize(service.continuous()::list);
  }

  @Override
  public List<DisasterRecovery.Archive> archives(String account, String table) {
    return summarize(() -> service.continuous().list(account, table));
  }

  @Override
  public List<String> archivedTables() {
    return AdminErrors.translate("archive:list", service.continuous()::tableFolders).stream()
        .map(RestoreSource::tableOf)
        .toList();
  }

  private static List<DisasterRecovery.Archive> summarize(
      Supplier<List<ContinuousBackups.Stored>> archives) {
    return AdminErrors.translate("archive:list", archives).stream()
        .map(
            archive -> {
              String[] path = archive.folder().split("/", -1);
              Optional<RecoveryWindow> window = Optional.ofNullable(archive.window());
              return new DisasterRecovery.Archive(
                  path[1],
                  path[2],
                  path[3],
                  window.map(RecoveryWindow::earliest).orElse(null),
                  window.map(RecoveryWindow::latest).orElse(null),
                  archive.folder(),
                  archive.problem());
            })
        .toList();
  }

  @Override
  public String restoreToTime(
      String account,
      String table,
      @Nullable Instant time,
      @Nullable String archive,
      String target,
      @Nullable String instance) {
    return AdminErrors.translate(
        "job:list",
        () -> {
          RestoreTableToPointInTime request =
              new RestoreTableToPointInTime(TableRef.of(table), time, BackupAdmin.target(target));
          return operations
              .restore(account, request, archive, instance, TableData.defaultDeadline())
              .id();
        });
  }

  @Override
  public Plan plan(Request request) {
    return AdminErrors.translate(STATUS_COMMAND, () -> run(request, false));
  }

  @Override
  public Plan start(Request request) {
    return AdminErrors.translate(STATUS_COMMAND, () -> run(request, true));
  }

  private Plan run(Request request, boolean apply) {
    SourceSelector selector = new SourceSelector(service, registry, request);
    // A wrong master key must fail before anything has changed.
    List<KeyStep> plannedKeys = keySteps(selector, request, false);
    List<TableStep> steps =
        selector.choices().stream()
            .map(choice -> new TableRecovery(selector, choice, request.instance()).run(apply))
            .toList();
    // Keys come last, or a client might find its table missing and create it.
    return new Plan(
        selector.state().map(SavedState::deployment).orElse(null),
        selector.state().map(SavedState::time).orElse(null),
        steps,
        apply ? keySteps(selector, request, true) : plannedKeys);
  }

  private List<KeyStep> keySteps(SourceSelector selector, Request request, boolean apply) {
    Map<String, String> rows = selector.state().map(SavedState::keys).orElse(Map.of());
    List<KeyStep> steps = new ArrayList<>();
    keys.restore(rows, selector.revoked(), request.masterKey(), apply)
        .forEach(
            (name, outcome) ->
                steps.add(
                    switch (outcome) {
                      case RESTORE ->
                          new KeyStep(name, apply ? Action.RESTORED : Action.RESTORE, "");
                      case PRESENT -> new KeyStep(name, Action.RESTORED, "");
                      case REVOKED -> new KeyStep(name, Action.SKIP, "It was revoked.");
                      case REVOKED_HERE ->
                          new KeyStep(
                              name,
                              Action.SKIP,
                              "The store lists this server's key as revoked, so --yes revokes it.");
                      case NO_AUTH ->
                          new KeyStep(name, Action.SKIP, "The server runs with --no-auth.");
                      case NAME_TAKEN ->
                          new KeyStep(
                              name,
                              Action.BLOCKED,
                              "Another key has this name. Revoke that one first.");
                      case NEEDS_MASTER_KEY ->
                          new KeyStep(
                              name,
                              Action.BLOCKED,
                              "Give its master key with --master-key-file. A server without keys accepts unsigned requests.");
                    }));
    return steps;
  }

  @Override
  public void resumeTtl(Request request) {
    for (TableStep step : plan(request).tables()) {
      if (step.action() == Action.RESTORED && !step.pausedTtl().isEmpty()) {
        Json specification =
            new Json.Obj(
                Map.of("Enabled", Json.Bool.TRUE, "AttributeName", new Json.Str(step.pausedTtl())));
        Json.Obj body =
            new Json.Obj(
                Map.of(
                    "TableName",
                    new Json.Str(step.table()),
                    "TimeToLiveSpecification",
                    specification));
        AdminErrors.translate(
            STATUS_COMMAND,
            () ->
                tables.alter(
                    step.account(), UpdateTimeToLive.from(body), TableData.defaultDeadline()));
      }
    }
  }

  /** Plans or starts the restore of one table. A failure blocks only that table. */
  private final class TableRecovery {
    private final SourceSelector selector;
    private final SourceSelector.Choice choice;
    private final @Nullable String requestedInstance;
    private @Nullable Instant time;
    private String instance = "";
    private List<String> settings = List.of();
    private String pausedTtl = "";
    private String job = "";

    TableRecovery(
        SourceSelector selector, SourceSelector.Choice choice, @Nullable String instance) {
      this.selector = selector;
      this.choice = choice;
      requestedInstance = instance;
    }

    TableStep run(boolean apply) {
      try {
        return decide(apply);
      } catch (StorageException | ServiceException | BackupException e) {
        return step(Action.BLOCKED, Throwables.message(e));
      }
    }

    private TableStep decide(boolean apply) {
      RestoreSource source = choice.source();
      TableInfo existing = findExisting();
      SavedState.Table saved = choice.saved();
      if (existing != null && saved != null && existing.definition().id().equals(saved.id())) {
        return step(Action.SKIP, "It has not been lost.");
      }
      if (source == null) {
        if (!choice.problem().isEmpty()) {
          return step(Action.BLOCKED, choice.problem());
        }
        return saved != null
            ? step(
                Action.BLOCKED, "It has neither a backup nor an archive, so it cannot be restored.")
            : step(
                Action.SKIP,
                "It was deleted, or belongs to another deployment. See --deleted and --from.");
      }
      if ((existing == null || !isRecoveredFrom(existing, source)) && selector.isDone(source)) {
        return step(Action.SKIP, "It was recovered, and deleted since. See --deleted.");
      }
      TableDefinition definition = selector.definition(choice, source);
      settings = RecoveredTable.describeSettings(definition);
      pausedTtl = definition.setting(TimeToLive.SETTING).map(TimeToLive::attribute).orElse("");
      if (existing != null) {
        return compare(existing, source);
      }
      return choice.problem().isEmpty()
          ? restore(source, definition, apply)
          : step(Action.BLOCKED, choice.problem());
    }

    private @Nullable TableInfo findExisting() {
      try {
        return tables.find(
            choice.account(), TableRef.of(choice.name()), TableData.defaultDeadline());
      } catch (ServiceException e) {
        if (e.type() != ErrorType.RESOURCE_NOT_FOUND) {
          throw e;
        }
        return null;
      }
    }

    private static boolean isRecoveredFrom(TableInfo table, RestoreSource source) {
      return table
          .definition()
          .setting(RestoreSummary.ORIGIN)
          .equals(Optional.of(source.table().id()));
    }

    private TableStep compare(TableInfo existing, RestoreSource source) {
      TableDefinition table = existing.definition();
      if (existing.status() == TableStatus.DELETING) {
        return step(Action.BLOCKED, "A table with this name is being deleted. Try again shortly.");
      }
      if (!isRecoveredFrom(existing, source)) {
        return step(
            Action.BLOCKED, "Another table has this name. Delete it, or restore to a new name.");
      }
      instance = existing.instance();
      time = table.setting(RestoreSummary.SETTING).map(RestoreSummary::time).orElse(null);
      pausedTtl = table.setting(TimeToLive.SETTING).isPresent() ? "" : pausedTtl;
      if (existing.status() != TableStatus.CREATING) {
        return step(Action.RESTORED, "");
      }
      service
          .jobs()
          .active(each -> each.table().id().equals(table.id()))
          .forEach(each -> job = each.id());
      return job.isEmpty()
          ? step(Action.BLOCKED, "Its restore has just ended. See job:list, and try again.")
          : step(Action.RESTORING, "");
    }

    private TableStep restore(RestoreSource source, TableDefinition definition, boolean apply) {
      time = source.time();
      String note = place();
      if (ChangeLogSettings.of(definition).hasRecovery() && !selector.hasArchive(source)) {
        note = "The store has no usable archive of it, so later writes are missing. " + note;
      }
      if (selector.hasForked(source)) {
        note =
            "Its database was rolled back. For its other histories, see archive:list and --use. "
                + note;
      } else if (selector.predatesRollback(source)) {
        note =
            "Its database was rolled back or lost later, so this data may have writes that the table no longer had. "
                + note;
      }
      if (source.table().isMigrating()) {
        note =
            "It was backed up during its migration, so it may be incomplete. It will be writable and will not follow its source. "
                + note;
      }
      RestoreSummary summary =
          new RestoreSummary(
              source instanceof RestoreSource.Backup backup ? backup.info().arn() : "",
              new JsonFields(tables.describe(definition)).text("TableArn"),
              source.time());
      TableDefinition table =
          operations
              .planRestore(definition, BackupAdmin.target(choice.name()), summary)
              .table()
              .with(RestoreSummary.ORIGIN, source.table().id());
      if (apply) {
        BackupJob planned =
            reading(source, service.newJob(BackupJob.Kind.RESTORE, table))
                .with(BackupJob.Parameter.SETTINGS, TableDocument.encode(definition).utf8());
        job = operations.startRestore(planned, instance).id();
      }
      return step(apply ? Action.RESTORING : Action.RESTORE, note.strip());
    }

    private static BackupJob reading(RestoreSource source, BackupJob job) {
      if (source instanceof RestoreSource.Backup) {
        return job.with(BackupJob.Parameter.FOLDER, source.folder());
      }
      Instant end = source.time();
      return job.with(
          BackupJob.Parameter.SOURCE,
          new RecoveryWindow(source.folder(), source.table(), end, end).source(end));
    }

    /** Chooses the instance, and returns a note if the former one cannot take the table. */
    private String place() {
      String former = choice.saved() == null ? null : choice.saved().instance();
      String note = "";
      if (requestedInstance == null && former != null) {
        try {
          instance = tables.place(choice.name(), former, TableData.defaultDeadline());
          return note;
        } catch (ServiceException e) {
          note = "It was on '" + former + "', which is not available here.";
        }
      }
      instance = tables.place(choice.name(), requestedInstance, TableData.defaultDeadline());
      return note;
    }

    private TableStep step(Action action, String note) {
      String source = choice.source() == null ? "" : choice.source().folder();
      return new TableStep(
          choice.account(),
          choice.name(),
          action,
          source,
          time,
          instance,
          settings,
          pausedTtl,
          job,
          note);
    }
  }
}
