package io.stillpoint.backup.request;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.backup.BackupService;
import io.stillpoint.backup.admin.BackupSummary;
import io.stillpoint.backup.admin.Backups;
import io.stillpoint.backup.admin.SourceStore;
import io.stillpoint.backup.catalog.BackupCatalog;
import io.stillpoint.backup.catalog.BackupCatalog.Backup;
import io.stillpoint.backup.config.BackupSettings;
import io.stillpoint.backup.continuous.Listing;
import io.stillpoint.backup.files.BackupInfo;
import io.stillpoint.backup.files.SavedState;
import io.stillpoint.backup.job.BackupJob;
import io.stillpoint.engine.admin.AdminErrors;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.JobAction;
import io.stillpoint.engine.admin.Progress;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.dynamodb.TableApi;
import io.stillpoint.engine.job.JobMonitor;
import io.stillpoint.engine.job.LocalJob;
import io.stillpoint.engine.job.Work;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonFields;
import io.stillpoint.protocol.model.CreateBackup;
import io.stillpoint.protocol.model.FileFormat;
import io.stillpoint.protocol.model.ImportFormat;
import io.stillpoint.protocol.model.RestoreTarget;
import io.stillpoint.transfer.definition.TableSchema;
import io.stillpoint.transfer.store.BackupException;
import io.stillpoint.transfer.store.ReadableStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Implements {@link Backups}, with the same validation as the API. */
@Component(service = Backups.class)
public final class BackupAdmin implements Backups {
  /** A running deployment saves its state at least every minute. */
  private static final Duration RECENT_SAVE = Duration.ofMinutes(2);

  private final BackupService service;
  private final BackupOperations operations;
  private final TableApi tables;
  private final JobMonitor monitor;

  @Activate
  public BackupAdmin(
      @Reference BackupService service,
      @Reference BackupOperations operations,
      @Reference TableApi tables,
      @Reference JobMonitor monitor) {
    this.service = service;
    this.operations = operations;
    this.tables = tables;
    this.monitor = monitor;
  }

  private static <T> T run(Supplier<T> command) {
    return AdminErrors.translate("job:list", command);
  }

  @Override
  public String create(String account, String table, String name, long rate) {
    return run(() -> {
      CreateBackup request =
          CreateBackup.from(
              new Json.Obj(
                  Map.of("TableName", new Json.Str(table), "BackupName", new Json.Str(name))));
      TableDefinition source =
          service.findSource(
              request.table(), CallContext.forBackground(account, TableData.defaultDeadline()));
      return service
          .startWriting(
              new BackupJob.Backup(
                  service.submitter().newHeader(source),
                  name,
                  /* schedule= */ null,
                  rate == 0 ? null : rate))
          .id();
    });
  }

  @Override
  public List<BackupSummary> list(@Nullable SourceStore from) {
    return run(() ->
        backups(from).stream()
            .map(BackupAdmin::summarize)
            .sorted(Comparator.comparing(BackupSummary::time))
            .toList());
  }

  private List<Backup> backups(@Nullable SourceStore from) {
    return from == null
        ? service.catalog().list()
        : Listing.describeBackups(service.store(from)).stream()
            .map(info -> new Backup(info, BackupCatalog.State.AVAILABLE))
            .toList();
  }

  @Override
  public BackupSummary verify(String backup, Consumer<Progress> progress) {
    Backup found = run(() -> findAvailable(backup, null));
    TableDefinition table = found.info().table();
    var subject =
        new LocalJob.Subject("check", "Verification of a backup", table.account(), table.name());
    return monitor.runLocally(
        subject, List.of(JobAction.CANCEL), job -> run(() -> readAll(found, job, progress)));
  }

  private BackupSummary readAll(Backup backup, LocalJob job, Consumer<Progress> progress) {
    Instant start = service.now();
    Consumer<Work> report =
        work -> {
          if (job.isCanceled()) {
            throw new AdminException.Canceled("The verification was canceled.");
          }
          job.heartbeat();
          job.report(work, 0);
          progress.accept(
              new Progress(work.done(), work.total(), Duration.between(start, service.now())));
        };
    BackupInfo info = backup.info();
    service.verifier().verify(info, report);
    return summarize(
        service
            .catalog()
            .find(info.table().account(), info.table().name(), info.id())
            .orElse(backup));
  }

  @Override
  public String restore(
      String backup, String table, @Nullable String instance, @Nullable SourceStore from) {
    return run(
        () -> operations.restore(findAvailable(backup, from), target(table), instance, from).id());
  }

  public static RestoreTarget target(String table) {
    return RestoreTarget.named(table);
  }

  @Override
  public void delete(String backup) {
    run(() -> {
      BackupInfo found = findAvailable(backup, null).info();
      if (backup.equals(found.id()) || backup.endsWith("/" + found.id())) {
        service.submitter().delete(found);
      } else {
        service.submitter().deleteByName(found);
      }
      return null;
    });
  }

  @Override
  public void deleteDeployment(String id) {
    run(() -> {
      deleteSavedState(id);
      return null;
    });
  }

  /**
   * Deletes the saved state of a deployment that is gone, so that its archives can expire.
   *
   * @throws BackupException if the store does not know the deployment, or it may still run
   */
  private void deleteSavedState(String id) {
    BackupSettings settings = service.stores().settings();
    ReadableStore store = service.stores().store(settings);
    // The clock can only refuse. A deployment that does run reports that its claim is missing.
    boolean recent =
        SavedState.loadIntact(store, id)
            .filter(state ->
                Duration.between(state.time(), service.now()).abs().compareTo(RECENT_SAVE) < 0)
            .isPresent();
    if (recent || id.equals(service.deployment())) {
      throw new BackupException(
          "The deployment %s is in use. Its saved state can be deleted %d minutes after it has stopped."
              .formatted(id, RECENT_SAVE.toMinutes()));
    }
    if (id.contains(".") || !SavedState.delete(service.owner().writableToRemove(settings), id)) {
      throw new BackupException(
          "The store has no deployment '%s'. It has: %s."
              .formatted(id, SavedState.deployments(store)));
    }
  }

  @Override
  public SyncSummary sync() {
    BackupCatalog.SyncResult result = run(service.maintenance()::sync);
    return new SyncSummary(result.added(), result.removed(), result.problems());
  }

  @Override
  public String importTable(ImportRequest request) {
    Path path = resolve(request.path());
    Json.Obj schema = parseSchema(request.definition());
    ImportFormat format =
        new ImportFormat(
            request.csvDelimiter() == null ? FileFormat.DYNAMODB_JSON : FileFormat.CSV,
            null,
            Objects.requireNonNullElse(request.csvDelimiter(), ','),
            List.of());
    if (!request.account().matches("\\d{12}")) {
      throw new AdminException("An account ID has 12 digits.");
    }
    return run(() -> {
      BackupJob.Import job =
          service
              .submitter()
              .newImport(
                  operations.planImport(
                      request.account(), target(request.table()).toCreateTable(schema)),
                  new BackupJob.Import.LocalPath(path.toString()),
                  format,
                  /* token= */ null);
      return service
          .submitter()
          .startLoading(
              job,
              tables.place(job.table().name(), request.instance(), TableData.defaultDeadline()))
          .id();
    });
  }

  private static Path resolve(Path path) {
    try {
      if (!path.isAbsolute() || path.toRealPath().getParent() == null) {
        throw new AdminException(
            "Give the absolute path of a file or folder: the server reads it and has its own working directory.");
      }
      return path.toRealPath();
    } catch (IOException e) {
      throw new AdminException(path + " does not exist, or the server may not read it.");
    }
  }

  private static Json.Obj parseSchema(String definition) {
    try {
      return TableSchema.ofDefinition(JsonFields.parse(Bytes.utf8(definition)).object());
    } catch (IllegalArgumentException e) {
      throw new AdminException("The table definition cannot be read: " + e.getMessage() + ".");
    }
  }

  private Backup findAvailable(String backup, @Nullable SourceStore from) {
    List<Backup> found =
        backups(from).stream()
            .filter(each ->
                List.of(each.info().id(), each.info().arn(), each.info().name()).contains(backup))
            .toList();
    if (found.size() != 1) {
      throw new AdminException(
          (found.isEmpty() ? "There is no backup '" : "Several backups are named '")
              + backup
              + "'. Use an ID from backup:list.");
    }
    if (found.get(0).state() == BackupCatalog.State.CREATING) {
      throw new AdminException("Backup '" + backup + "' is still being created; see job:list.");
    }
    return found.get(0);
  }

  private static BackupSummary summarize(Backup backup) {
    BackupInfo info = backup.info();
    Optional<BackupInfo.Origin> origin = Optional.ofNullable(info.origin());
    return new BackupSummary(
        info.id(),
        info.arn(),
        info.name(),
        info.table().account(),
        info.table().name(),
        switch (backup.state()) {
          case CREATING -> BackupSummary.State.CREATING;
          case AVAILABLE -> BackupSummary.State.AVAILABLE;
          case DAMAGED -> BackupSummary.State.DAMAGED;
          case DELETED -> throw new IllegalArgumentException("a deleted backup is not listed");
        },
        origin.map(known ->
            switch (known.consistency()) {
              case SNAPSHOT -> BackupSummary.Consistency.SNAPSHOT;
              case CHANGE_LOG -> BackupSummary.Consistency.CHANGE_LOG;
              case LOGICAL_COPY -> BackupSummary.Consistency.LOGICAL_COPY;
            }),
        origin.map(BackupInfo.Origin::backend).orElse(""),
        origin.map(BackupInfo.Origin::time).orElse(info.created()),
        info.items(),
        info.bytes(),
        backup.verdict());
  }

  @Override
  public List<Path> folders() {
    if (service.owner().isIsolated()) {
      // The check of the disk space writes to these folders.
      return List.of();
    }
    try {
      BackupSettings settings = service.stores().settings();
      Stream<Path> buckets =
          settings.buckets().values().stream()
              .map(bucket -> bucket.location().directory())
              .filter(folder -> folder != null && Files.isWritable(folder));
      boolean ours = settings.store().isPrivate() || service.owner().wasAllowed(settings);
      return Stream.concat(Stream.ofNullable(ours ? settings.store().directory() : null), buckets)
          .toList();
    } catch (BackupException e) {
      // The check "backups" reports an invalid configuration.
      return List.of();
    }
  }
}
