package io.stillpoint.backup.seed;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.backup.BackupJob;
import io.stillpoint.backup.BackupService;
import io.stillpoint.backup.admin.Seeds;
import io.stillpoint.backup.files.LocalFiles;
import io.stillpoint.backup.request.BackupOperations;
import io.stillpoint.engine.admin.AccessKeys;
import io.stillpoint.engine.admin.AdminErrors;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.JobState;
import io.stillpoint.engine.admin.JobSummary;
import io.stillpoint.engine.admin.Jobs;
import io.stillpoint.engine.catalog.TableInfo;
import io.stillpoint.engine.catalog.TableRegistration;
import io.stillpoint.engine.dynamodb.LocalClient;
import io.stillpoint.engine.dynamodb.table.TableOperations;
import io.stillpoint.engine.feature.FeatureHost;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.request.RequestHandler;
import io.stillpoint.engine.request.Role;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.model.TableRef;
import io.stillpoint.server.config.Development;
import io.stillpoint.support.concurrent.Backoff;
import io.stillpoint.support.concurrent.Retry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Implements {@link Seeds}. */
@Component
public final class Seeder implements Seeds {
  private static final String ACCOUNT = Caller.DEFAULT_ACCOUNT;
  private static final Retry WHILE_BUSY =
      Retry.on(RuntimeException.class, Seeder::isBusy)
          .withBackoff(new Backoff(Duration.ofMillis(5), Duration.ofMillis(200)));
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Set<TableStatus> UNSETTLED =
      Set.of(TableStatus.CREATING, TableStatus.DELETING);

  private final BundleContext context;
  private final FeatureHost host;
  private final TableOperations tables;
  private final BackupService service;
  private final BackupOperations backups;
  private final Jobs jobs;
  private final AccessKeys keys;
  private final RequestHandler requests;

  @Activate
  public Seeder(
      BundleContext context,
      @Reference FeatureHost host,
      @Reference TableOperations tables,
      @Reference BackupService service,
      @Reference BackupOperations backups,
      @Reference Jobs jobs,
      @Reference AccessKeys keys,
      @Reference RequestHandler requests) {
    this.context = context;
    this.host = host;
    this.tables = tables;
    this.service = service;
    this.backups = backups;
    this.jobs = jobs;
    this.keys = keys;
    this.requests = requests;
  }

  private static <T> T run(Supplier<T> command) {
    return AdminErrors.translate("table:list", command);
  }

  @Override
  public synchronized List<String> load(List<Path> paths) {
    Seed seed = read(paths);
    return loadAll(seed.tables(), seed.notes());
  }

  private Seed read(List<Path> paths) {
    return Seed.read(
        paths, request -> tables.withStreamAndTags(tables.define(ACCOUNT, request, null), request));
  }

  /** Tries every table, so that one bad file costs only its own. A failure includes all lines. */
  private List<String> loadAll(List<SeedTable> seed, List<String> earlierLines) {
    List<String> lines = new ArrayList<>(earlierLines);
    boolean failed = false;
    for (SeedTable table : seed) {
      try {
        lines.add(run(() -> loadUnlessPresent(table)));
      } catch (AdminException e) {
        lines.add("Cannot create '" + table.name() + "': " + e.getMessage());
        failed = true;
      }
    }
    if (failed) {
      throw new AdminException(String.join("\n", lines));
    }
    return lines;
  }

  private String loadUnlessPresent(SeedTable table) {
    try {
      if (!exists(table)) {
        return create(table);
      }
    } catch (AdminException | ServiceException e) {
      // Another server with the same seed may have been faster.
      if (!exists(table)) {
        throw e;
      }
    }
    return "Kept the existing table '" + table.name() + "'.";
  }

  /** First waits for the import of an interrupted start, or of another server. */
  private boolean exists(SeedTable table) {
    service
        .jobs()
        .active(
            job ->
                isLocalImport(job)
                    && job.table().account().equals(ACCOUNT)
                    && job.table().name().equals(table.name()))
        .forEach(job -> jobs.await(job.id(), running -> true));
    return awaitSettled(table.name());
  }

  private String create(SeedTable table) {
    // The table's instance may still be connecting.
    WHILE_BUSY.call(
        Deadline.after(TIMEOUT),
        () -> host.backendOf(tables.place(table.name(), null, TableData.defaultDeadline())));
    if (table.items().isEmpty()) {
      tables.createTable(ACCOUNT, table.request(), TableData.defaultDeadline());
      awaitSettled(table.name());
      return "Created the empty table '" + table.name() + "'.";
    }
    BackupJob plan =
        backups
            .planImport(ACCOUNT, table.request())
            .with(BackupJob.Parameter.PATH, LocalFiles.encode(table.items()))
            .with(BackupJob.Parameter.FORMAT, LocalFiles.BY_NAME.encode());
    String id =
        service
            .startLoading(plan, tables.place(table.name(), null, TableData.defaultDeadline()))
            .id();
    JobSummary job = jobs.await(id, running -> true);
    if (job.stage() != JobState.Stage.COMPLETED) {
      throw new AdminException(job.problem().orElse("The import did not complete."));
    }
    long items = job.progress().done();
    return String.format(
        Locale.ROOT, "Loaded %,d item%s into '%s'.", items, items == 1 ? "" : "s", table.name());
  }

  /** Waits while a table is being created or deleted, and returns whether it exists. */
  private boolean awaitSettled(String name) {
    return WHILE_BUSY.call(
        Deadline.after(TIMEOUT),
        () -> {
          Optional<TableStatus> status =
              tables
                  .findIfPresent(ACCOUNT, TableRef.of(name), TableData.defaultDeadline())
                  .map(TableInfo::status);
          if (status.filter(UNSETTLED::contains).isPresent()) {
            throw new TransientException("Table '" + name + "' is still " + status.get() + ".");
          }
          return status.isPresent();
        });
  }

  @Override
  public synchronized List<String> reset() {
    if (!Development.isEnabled(context::getProperty) || !keys.list().isEmpty() || host.isShared()) {
      throw new AdminException(
          "Only a lone server with --dev and without access keys can be reset. Nothing was changed.");
    }
    List<SeedTable> seed = read(Development.seed(context::getProperty)).tables();
    return run(
        () -> {
          service
              .jobs()
              .active(job -> job.kind() != BackupJob.Kind.DELETE)
              .forEach(job -> service.jobs().cancel(job.id()));
          List<String> deleting =
              host.registrations().stream()
                  .map(table -> WHILE_BUSY.call(Deadline.after(TIMEOUT), () -> delete(table)))
                  .toList();
          deleting.forEach(this::awaitSettled);
          host.discardDeletedStreams();
          return loadAll(seed, List.of("Deleted all tables."));
        });
  }

  /** Starts deleting a table unless it is gone or going, and returns its name. */
  private String delete(TableRegistration row) {
    TableInfo table =
        tables
            .findIfPresent(row.account(), TableRef.of(row.name()), TableData.defaultDeadline())
            .orElse(null);
    if (table == null || table.status() == TableStatus.DELETING) {
      return row.name();
    } else if (table.definition().swap() != null || table.definition().isMigrating()) {
      throw new AdminException(
          "The reset has stopped at table '"
              + row.name()
              + "'. End its swap or migration, and repeat the command.");
    }
    LocalClient client = LocalClient.of(requests, row.account(), "reset", Role.ADMIN, "");
    if (table.definition().deletionProtection()) {
      client.send(
          "UpdateTable",
          LocalClient.request(row.name())
              .member("DeletionProtectionEnabled", false)
              .endObject()
              .toBytes());
    }
    client.send("DeleteTable", LocalClient.request(row.name()).endObject().toBytes());
    return row.name();
  }

  /** Returns whether a failure means that a table is in use or unavailable. */
  private static boolean isBusy(RuntimeException failure) {
    return failure instanceof TransientException
        || (failure instanceof ServiceException error
            && (error.type().status() >= 500 || error.type() == ErrorType.RESOURCE_IN_USE));
  }

  @Override
  public boolean hasLastingState() {
    return run(
        () ->
            service.jobs().all().stream().anyMatch(entry -> !isLocalImport(entry.job()))
                || !service.continuous().status().isEmpty()
                || !service.stores().store().folders("").isEmpty());
  }

  /** Seeds load through such jobs, which ListImports does not show. */
  private static boolean isLocalImport(BackupJob job) {
    return job.get(BackupJob.Parameter.PATH) != null;
  }
}
