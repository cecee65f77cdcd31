package io.stillpoint.backup.recovery;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.backup.BackupService;
import io.stillpoint.backup.admin.DisasterRecovery;
import io.stillpoint.backup.admin.SourceStore;
import io.stillpoint.backup.continuous.ContinuousBackups;
import io.stillpoint.backup.continuous.RecoveryWindow;
import io.stillpoint.backup.continuous.SourceFolder;
import io.stillpoint.backup.continuous.TableArchives;
import io.stillpoint.backup.files.SavedState;
import io.stillpoint.backup.request.BackupAdmin;
import io.stillpoint.backup.request.BackupOperations;
import io.stillpoint.engine.access.KeyRecovery;
import io.stillpoint.engine.admin.AdminErrors;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Declaration;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.deployment.signed.RecordEvidence;
import io.stillpoint.engine.dynamodb.TableApi;
import io.stillpoint.engine.feature.TableLookup;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.model.RestoreTableToPointInTime;
import io.stillpoint.protocol.model.TableRef;
import io.stillpoint.protocol.model.UpdateTimeToLive;
import java.time.Duration;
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
  private static final Duration LOOKUP_TIME = Duration.ofSeconds(2);

  private final BackupService service;
  private final BackupOperations operations;
  private final TableApi tables;
  private final TableLookup lookup;
  private final KeyRecovery keys;
  private final SavedDeclarations declarations;

  @Activate
  public DisasterRecoveryAdmin(
      @Reference BackupService service,
      @Reference BackupOperations operations,
      @Reference TableApi tables,
      @Reference TableLookup lookup,
      @Reference KeyRecovery keys,
      @Reference RecordEvidence evidence) {
    this.service = service;
    this.operations = operations;
    this.tables = tables;
    this.lookup = lookup;
    this.keys = keys;
    declarations = new SavedDeclarations(evidence);
  }

  @Override
  public List<DisasterRecovery.Archive> archives(@Nullable SourceStore from) {
    return readArchives(() ->
        from == null
            ? withoutDisabled(service.continuous().list(service.store(null)))
            : service.continuous().list(service.store(from)));
  }

  @Override
  public List<DisasterRecovery.Archive> archives(String account, String table) {
    return readArchives(() -> withoutDisabled(service.continuous().list(account, table)));
  }

  @Override
  public List<String> archivedTables() {
    return AdminErrors.translate("archive:list", service.continuous()::tableFolders).stream()
        .map(folder -> SourceFolder.parse(folder).qualifiedTable())
        .toList();
  }

  /** Leaves out what a restore refuses. All tables share one deadline, because many may be lost. */
  private List<ContinuousBackups.Stored> withoutDisabled(List<ContinuousBackups.Stored> archives) {
    Deadline deadline = Deadline.after(LOOKUP_TIME);
    return archives.stream().filter(archive -> !wasDisabled(archive.window(), deadline)).toList();
  }

  private boolean wasDisabled(@Nullable RecoveryWindow window, Deadline deadline) {
    return window != null
        && TableArchives.wasDisabled(
            window.table(), tables, CallContext.forBackground(window.table().account(), deadline));
  }

  private static List<DisasterRecovery.Archive> readArchives(
      Supplier<List<ContinuousBackups.Stored>> archives) {
    return AdminErrors.translate("archive:list", archives).stream()
        .map(DisasterRecoveryAdmin::summarize)
        .toList();
  }

  private static DisasterRecovery.Archive summarize(ContinuousBackups.Stored archive) {
    TableName table = TableName.ofFolder(archive.folder());
    RecoveryWindow window = archive.window();
    return new DisasterRecovery.Archive(
        table.account(),
        table.name(),
        archive.id(),
        window == null ? null : window.earliest(),
        window == null ? null : window.latest(),
        archive.folder(),
        archive.problem());
  }

  @Override
  public String restoreToTime(
      String account,
      String table,
      @Nullable Instant time,
      @Nullable String archive,
      String target,
      @Nullable String instance,
      @Nullable SourceStore from) {
    return AdminErrors.translate(
        "job:list",
        () -> {
          RestoreTableToPointInTime request =
              new RestoreTableToPointInTime(
                  TableRef.named(table), time, BackupAdmin.target(target));
          return operations
              .restore(
                  request,
                  archive,
                  instance,
                  from,
                  CallContext.forBackground(account, TableData.defaultDeadline()))
              .id();
        });
  }

  @Override
  public Group restoreGroup(GroupRequest request) {
    Supplier<CallContext> calls =
        () -> CallContext.forBackground(request.account(), TableData.defaultDeadline());
    return AdminErrors.translate(
        "job:list",
        () -> new GroupRestore(service, operations, tables, lookup, request, calls).start());
  }

  @Override
  public Plan plan(Request request, List<Declaration> pending) {
    return AdminErrors.translate(STATUS_COMMAND, () -> run(request, pending, Mode.DRY_RUN));
  }

  @Override
  public Plan start(Request request) {
    return AdminErrors.translate(STATUS_COMMAND, () -> run(request, List.of(), Mode.APPLY));
  }

  private Plan run(Request request, List<Declaration> pending, Mode mode) {
    SourceSelector selector = new SourceSelector(service, lookup, request);
    // A wrong master key must fail before anything has changed.
    List<KeyStep> keySteps = recoverKeys(selector, request, Mode.DRY_RUN);
    Declared declared =
        declarations.read(selector.state(), selector.deletedAccess(), request.masterKey());
    var context =
        new TableRecovery.Context(service, operations, tables, selector, request, pending);
    List<TableRecovery> recoveries =
        selector.choices().stream().map(choice -> new TableRecovery(context, choice)).toList();
    RecoveryCut cut = new RecoveryCut(service, request, recoveries);
    List<TableStep> tableSteps = new ArrayList<>();
    for (TableRecovery recovery : recoveries) {
      tableSteps.add(recovery.run(cut.partOf(recovery.name()), mode));
    }
    if (mode == Mode.APPLY) {
      // Keys come last, or a client might find its table missing and create it.
      keySteps = recoverKeys(selector, request, Mode.APPLY);
    }
    return new Plan(
        selector.state().map(SavedState::deployment).orElse(null),
        selector.state().map(SavedState::time).orElse(null),
        cut.summary().orElse(null),
        tableSteps,
        keySteps,
        declared);
  }

  private List<KeyStep> recoverKeys(SourceSelector selector, Request request, Mode mode) {
    Map<String, String> rows = selector.state().map(SavedState::keys).orElse(Map.of());
    // A staging deployment takes production's tables, and need not have its master key.
    Action unrestorable =
        request.from() != null && request.masterKey() == null ? Action.SKIP : Action.BLOCKED;
    return keys
        .restore(rows, selector.revokedKeys(), request.masterKey(), mode == Mode.APPLY)
        .entrySet()
        .stream()
        .map(key -> keyStep(key.getKey(), key.getValue(), mode, unrestorable))
        .toList();
  }

  private static KeyStep keyStep(
      String name, KeyRecovery.Outcome outcome, Mode mode, Action unrestorable) {
    return switch (outcome) {
      case RESTORE ->
          new KeyStep(
              name, mode == Mode.APPLY ? Action.RESTORED : Action.RESTORE, Optional.empty());
      case PRESENT -> new KeyStep(name, Action.RESTORED, Optional.empty());
      case REVOKED -> new KeyStep(name, Action.SKIP, Optional.of("It was revoked."));
      case REVOKED_HERE ->
          new KeyStep(
              name,
              Action.SKIP,
              Optional.of("The store lists this server's key as revoked, so --yes revokes it."));
      case NO_AUTH ->
          new KeyStep(name, Action.SKIP, Optional.of("The server runs with --no-auth."));
      case NAME_TAKEN ->
          new KeyStep(
              name, unrestorable, Optional.of("Another key has this name. Revoke that one first."));
      case NEEDS_MASTER_KEY ->
          new KeyStep(
              name,
              unrestorable,
              Optional.of(
                  "Give its master key with --master-key-file. A server without keys accepts unsigned requests."));
    };
  }

  @Override
  public void resumeTtl(Request request) {
    List<String> failures = new ArrayList<>();
    for (TableStep step : plan(request).tables()) {
      if (step.action() == Action.RESTORED && !step.pausedTtl().isEmpty()) {

        try {
          resumeTtl(step);
        } catch (AdminException e) {
          failures.add(
              "Cannot resume the TTL of '%s' of account %s: %s"
                  .formatted(step.table(), step.account(), e.getMessage()));
        }
      }
    }
    if (!failures.isEmpty()) {
      throw new AdminException(String.join(" ", failures));
    }
  }

  private void resumeTtl(TableStep step) {
    UpdateTimeToLive request = enableTtl(step.table(), step.pausedTtl());
    AdminErrors.translate(
        STATUS_COMMAND,
        () ->
            tables.alter(
                request, CallContext.forBackground(step.account(), TableData.defaultDeadline())));
  }

  /** Builds the request from JSON, because a slow update is stored and resumed in that form. */
  private static UpdateTimeToLive enableTtl(String table, String attribute) {
    Json specification =
        new Json.Obj(Map.of("Enabled", Json.Bool.TRUE, "AttributeName", new Json.Str(attribute)));
    return UpdateTimeToLive.from(
        new Json.Obj(
            Map.of("TableName", new Json.Str(table), "TimeToLiveSpecification", specification)));
  }
}
