package io.stillpoint.backup.request;

import static io.stillpoint.backup.request.RestoreTimes.notRestorable;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.backup.BackupService;
import io.stillpoint.backup.admin.SourceStore;
import io.stillpoint.backup.continuous.RecoveryWindow;
import io.stillpoint.backup.continuous.TableArchives;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.catalog.TableInfo;
import io.stillpoint.engine.dynamodb.Access;
import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.dynamodb.FeatureErrors;
import io.stillpoint.engine.dynamodb.Operation;
import io.stillpoint.engine.dynamodb.TableApi;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.format.table.ChangeLogSettings;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.protocol.error.ClientMessages;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonWriter;
import io.stillpoint.protocol.model.RestoreTableToPointInTime;
import io.stillpoint.protocol.model.TableRef;
import io.stillpoint.protocol.model.TableRequest;
import io.stillpoint.protocol.model.UpdateContinuousBackups;
import io.stillpoint.support.concurrent.Wait;
import io.stillpoint.transfer.store.BackupException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements UpdateContinuousBackups and DescribeContinuousBackups, and selects the archive for a
 * restore or export. Thread-safe.
 */
final class ContinuousBackupOperations {
  private static final Logger LOG = LoggerFactory.getLogger(ContinuousBackupOperations.class);

  /** How long enabling waits for the first base, so that a small table is restorable at once. */
  private static final Duration FIRST_WINDOW_WAIT = Duration.ofSeconds(2);

  /** How far a client's present may be ahead of this server's. */
  private static final Duration CLIENT_CLOCK_SKEW = Duration.ofSeconds(15);

  private static final Duration STORE_TIMEOUT = Duration.ofSeconds(4);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(25);

  private final BackupService service;
  private final TableApi tables;

  ContinuousBackupOperations(BackupService service, TableApi tables) {
    this.service = service;
    this.tables = tables;
    tables.defineUpdate(
        "UpdateContinuousBackups",
        (table, json) -> apply(table, UpdateContinuousBackups.from(json)));
  }

  Map<String, Operation> operations() {
    return Map.of(
        "UpdateContinuousBackups", this::update, "DescribeContinuousBackups", this::describe);
  }

  private Call describe(Caller caller, Json.Obj json) {
    TableRef ref = TableRequest.from(json).table();
    return Call.control(
        Access.table("DescribeContinuousBackups", ref),
        context -> description(find(ref, context), Duration.ZERO));
  }

  private Call update(Caller caller, Json.Obj json) {
    UpdateContinuousBackups request = UpdateContinuousBackups.from(json);
    return Call.control(
        Access.table("UpdateContinuousBackups", request.table()),
        context -> {
          TableDefinition table = find(request.table(), context);
          if (request.enabled()) {
            service.preconditions().requireWritable();
            // This comes first, so that a failure of the store leaves the request unapplied.
            requestPeriod(table, request.days());
          } else {
            Optional<TableDefinition> sealed = service.skipSystemBackup(request.table(), context);
            if (sealed.isPresent()) {
              return description(sealed.get(), Duration.ZERO);
            }
          }
          TableInfo updated = tables.alter(request, context);
          return description(
              updated.definition(), updated.isPending() ? Duration.ZERO : FIRST_WINDOW_WAIT);
        });
  }

  private void requestPeriod(TableDefinition table, int days) {
    if (ChangeLogSettings.of(table).hasRecovery()) {
      callStore(() -> service.continuous().requestPeriod(table, days));
    }
  }

  private TableDefinition apply(TableInfo table, UpdateContinuousBackups request) {
    if (table.status() == TableStatus.CREATING || table.status() == TableStatus.DELETING) {
      throw new ServiceException(
          ErrorType.CONTINUOUS_BACKUPS_UNAVAILABLE,
          "Continuous backups cannot be changed while table "
              + table.name()
              + " is "
              + table.status());
    }
    ChangeLogSettings current = ChangeLogSettings.of(table.definition());
    ChangeLogSettings next =
        request.enabled()
            ? current.withRecovery(request.days(), service.now())
            : current.withoutRecovery();
    return next.equals(current)
        ? table.definition()
        : table.definition().with(ChangeLogSettings.SETTING, next);
  }

  private Bytes description(TableDefinition table, Duration wait) {
    ChangeLogSettings settings = ChangeLogSettings.of(table);
    JsonWriter out = new JsonWriter().object().name("ContinuousBackupsDescription").object();
    out.member("ContinuousBackupsStatus", "ENABLED")
        .name("PointInTimeRecoveryDescription")
        .object();
    out.member("PointInTimeRecoveryStatus", settings.hasRecovery() ? "ENABLED" : "DISABLED");
    if (settings.hasRecovery()) {
      out.member("RecoveryPeriodInDays", settings.recoveryDays());
      awaitWindow(table, Deadline.after(wait))
          .ifPresent(window ->
              out.time("EarliestRestorableDateTime", window.earliest())
                  .time("LatestRestorableDateTime", window.latest()));
    }
    return out.endObject().endObject().endObject().toBytes();
  }

  private Optional<ReportedWindow> awaitWindow(TableDefinition table, Deadline until) {
    try {
      Optional<RecoveryWindow> window = latest(table);
      while (window.isEmpty() && !until.hasPassed() && Wait.pause(POLL_INTERVAL)) {
        window = latest(table);
      }
      if (window.isPresent() && !until.hasPassed() && ReportedWindow.of(window.get()).isEmpty()) {
        archiveUntil(table, ReportedWindow.firstSecond(window.get()));
        window = latest(table);
      }
      return window.flatMap(ReportedWindow::of);
    } catch (BackupException e) {
      // Nothing is restorable while the store fails. The health check reports the cause.
      return Optional.empty();
    }
  }

  /** Tries to extend a new archive to a time within the next second, ahead of its schedule. */
  private void archiveUntil(TableDefinition table, Instant time) {
    Duration remaining = Duration.between(service.now(), time);
    if (remaining.compareTo(Duration.ofSeconds(1)) > 0
        || (remaining.isPositive() && !Wait.pause(remaining.plusMillis(1)))) {
      return;
    }
    try {
      callStore(() -> {
        service.continuous().archiveNow(table);
        return true;
      });
    } catch (RuntimeException e) {
      // Recovery is enabled all the same. The scheduled pass tries again, and reports a failure.
      LOG.debug("Cannot extend the new archive of table '{}': {}", table.name(), e.toString());
    }
  }

  /**
   * Rejects the deletion of a table that would stay DELETING because its archive cannot be
   * completed.
   */
  void requireStore(TableDefinition table) {
    try {
      if (ChangeLogSettings.of(table).hasRecovery()) {
        latest(table);
      }
    } catch (BackupException e) {
      throw new ServiceException(
          ErrorType.SERVICE_UNAVAILABLE,
          "Table '"
              + table.name()
              + "' was not deleted, because its latest writes cannot be archived."
              + " Try again, or disable point-in-time recovery to delete it without them. "
              + ClientMessages.of(FeatureErrors.toError(e)));
    }
  }

  private <T> T callStore(Supplier<T> call) {
    return service
        .storeCalls()
        .call(Deadline.after(STORE_TIMEOUT), call)
        .orElseThrow(
            () -> new BackupException("The backup store did not respond in time.", true, null));
  }

  private Optional<RecoveryWindow> latest(TableDefinition table) {
    return callStore(() -> service.continuous().latest(table));
  }

  /**
   * Returns the window from which an existing table is exported, or empty if its archive has yet to
   * reach the time.
   */
  Optional<RecoveryWindow> forExport(TableDefinition table, Instant time) {
    TableArchives archives = callStore(() -> service.continuous().archives(table));
    List<RecoveryWindow> own =
        archives.windows().stream()
            .filter(window -> window.table().id().equals(table.id()))
            .toList();
    Optional<RecoveryWindow> covering = archives.ofTable(table.id(), time);
    boolean upcoming =
        ChangeLogSettings.of(table).hasRecovery()
            && !own.isEmpty()
            && own.stream().allMatch(window -> window.latest().isBefore(time))
            && time.isBefore(service.now().plus(CLIENT_CLOCK_SKEW));
    if (upcoming) {
      return covering;
    }
    RestoreTimes.checkExport(own, table, time);
    if (covering.isEmpty()) {
      throw notRestorable(own, table.name(), time, ErrorType.INVALID_EXPORT_TIME);
    }
    return covering;
  }

  /** Like {@link #forRestore}, within the window that the API reports, and with its errors. */
  RecoveryWindow forClient(RestoreTableToPointInTime request, CallContext context) {
    return forRestore(
        request, null, context, windows -> RestoreTimes.checkRestore(windows, request));
  }

  /**
   * Returns the window for an operator's restore. Earlier tables with the source's name count, and
   * the source need not exist or be available.
   *
   * @param archive the ID of the archive that an operator has chosen, or null
   */
  RecoveryWindow forRestore(
      RestoreTableToPointInTime request, @Nullable String archive, CallContext context) {
    return forRestore(request, archive, context, windows -> {});
  }

  private RecoveryWindow forRestore(
      RestoreTableToPointInTime request,
      @Nullable String archive,
      CallContext context,
      Consumer<List<RecoveryWindow>> checkTime) {
    TableRef source = request.source();
    String account = context.account();

    String name = source.name();
    Instant time = request.time();
    TableArchives all = callStore(() -> service.continuous().archives(account, name));
    Optional<TableDefinition> existing = findUnlessArchived(source, all, context);
    TableArchives archives = existing.map(all::withoutDisabled).orElse(all);
    Optional<RecoveryWindow> selected =
        archive != null
            ? archives.ofArchive(archive, time)
            : select(
                archives,
                service.findRegistered(account, name, context.deadline()).orElse(null),
                time);
    // After the selection, whose errors name a damaged archive or a wrong clock.
    checkTime.accept(archives.windows());
    RecoveryWindow window =
        selected.orElseThrow(
            () -> notRestorable(archives.windows(), name, time, ErrorType.INVALID_RESTORE_TIME));
    // An earlier table with the source's name is judged by its own tags.
    context.authorize(
        existing.filter(table -> table.id().equals(window.table().id())).orElse(window.table()));
    boolean inUse = existing.filter(table -> table.status() != TableStatus.DELETING).isPresent();
    if (inUse && archive == null && time == null) {
      service.continuous().requireCurrent(archives, window);
    }
    return window;
  }

  /** Like the other {@code forRestore}, for a source store. This server's tables do not count. */
  RecoveryWindow forRestore(
      RestoreTableToPointInTime request,
      @Nullable String archive,
      String account,
      SourceStore from) {
    String name = request.source().name();
    Instant time = request.time();
    TableArchives archives = service.continuous().archives(service.store(from), account, name);
    return (archive == null ? archives.ofLastTable(time, null) : archives.ofArchive(archive, time))
        .orElseThrow(
            () -> notRestorable(archives.windows(), name, time, ErrorType.INVALID_RESTORE_TIME));
  }

  /** While a table has the name, only an explicit time can refer to an earlier one. */
  private static Optional<RecoveryWindow> select(
      TableArchives archives, @Nullable TableId registered, @Nullable Instant time) {
    if (registered == null) {
      return archives.ofLastTable(time, null);
    }
    Optional<RecoveryWindow> own = archives.ofTable(registered, time);
    return own.isPresent() || time == null ? own : archives.ofLastTable(time, registered);
  }

  /** Returns empty for a table that is gone or unavailable, provided that it has archives. */
  private Optional<TableDefinition> findUnlessArchived(
      TableRef ref, TableArchives archives, CallContext context) {
    try {
      return Optional.of(find(ref, context));
    } catch (ServiceException | StorageException e) {
      if (archives.isEmpty()
          || (e instanceof ServiceException error && error.type() == ErrorType.ACCESS_DENIED)) {
        throw e;
      }
      return Optional.empty();
    }
  }

  private TableDefinition find(TableRef ref, CallContext context) {
    try {
      return tables.find(ref, context).definition();
    } catch (ServiceException e) {
      throw e.type() == ErrorType.RESOURCE_NOT_FOUND ? notFound(ref) : e;
    }
  }

  private static ServiceException notFound(TableRef ref) {
    return new ServiceException(ErrorType.TABLE_NOT_FOUND, "Table not found: " + ref.name());
  }
}
