package io.stillpoint.transfer.seed;

import static io.stillpoint.transfer.seed.SeedLoader.ACCOUNT;

import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.admin.AdminErrors;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Jobs;
import io.stillpoint.engine.admin.Seeds;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.TableInfo;
import io.stillpoint.engine.catalog.TableRegistration;
import io.stillpoint.engine.dynamodb.TableApi;
import io.stillpoint.engine.feature.DevelopmentInstance;
import io.stillpoint.engine.feature.ResetListener;
import io.stillpoint.engine.feature.TableContents;
import io.stillpoint.engine.feature.TableEditor;
import io.stillpoint.engine.feature.TableLookup;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.engine.request.FeatureException;
import io.stillpoint.format.table.TableDefinition;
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
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements {@link Seeds}. Loads and resets take turns. */
@Component(service = {Seeds.class, Seeder.class})
public final class Seeder implements Seeds {
  private static final Logger LOG = LoggerFactory.getLogger(Seeder.class);
  private static final Retry WHILE_BUSY =
      Retry.on(RuntimeException.class, Seeder::isBusy)
          .withBackoff(new Backoff(Duration.ofMillis(5), Duration.ofMillis(200)));
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Set<TableStatus> UNSETTLED =
      Set.of(TableStatus.CREATING, TableStatus.DELETING);

  private final BundleContext context;
  private final TableLookup lookup;
  private final DevelopmentInstance development;
  private final TableApi tables;
  private final SeedJobs seedJobs;
  private final Jobs jobs;
  private final SeedLoader loader;
  private final Semaphore turn = new Semaphore(1, true);

  @Activate
  public Seeder(
      BundleContext context,
      @Reference TableLookup lookup,
      @Reference TableEditor editor,
      @Reference TableContents contents,
      @Reference DevelopmentInstance development,
      @Reference TableApi tables,
      @Reference SeedJobs seedJobs,
      @Reference Jobs jobs) {
    this.context = context;
    this.lookup = lookup;
    this.development = development;
    this.tables = tables;
    this.seedJobs = seedJobs;
    this.jobs = jobs;
    loader =
        new SeedLoader(
            lookup,
            editor,
            contents,
            tables,
            seedJobs,
            jobs,
            Development.seedParameters(context::getProperty));
  }

  private static <T> T run(Supplier<T> command) {
    return AdminErrors.translate("table:list", command);
  }

  private <T> T inTurn(Supplier<T> work) {
    try {
      if (!turn.tryAcquire(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        throw new ServiceException(
            ErrorType.SERVICE_UNAVAILABLE, "Earlier resets are still running.");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ServiceException(ErrorType.SERVICE_UNAVAILABLE, "The server is stopping.");
    }
    try {
      return work.get();
    } finally {
      turn.release();
    }
  }

  @Override
  public List<Line> load(List<Path> paths) {
    return run(() -> inTurn(() -> loadMissing(loader.read(paths))));
  }

  /** Tries every table, so that a failure costs only its own. The error includes all lines. */
  private List<Line> loadMissing(Seed seed) {
    List<Line> lines = new ArrayList<>(notes(seed.notes()));
    boolean failed = false;
    for (SeedTable table : seed.tables()) {
      try {
        lines.add(run(() -> loadUnlessPresent(table)));
      } catch (AdminException e) {
        lines.add(new Line("Cannot create '" + table.name() + "': " + e.getMessage(), false));
        failed = true;
      }
    }
    if (failed) {
      throw new AdminException(lines.stream().map(Line::text).collect(Collectors.joining("\n")));
    }
    // The server may have been killed during a reset.
    development.listeners().forEach(listener -> lines.addAll(notes(listener.afterSeeding())));
    return lines;
  }

  private static List<Line> notes(List<String> sentences) {
    return sentences.stream().map(text -> new Line(text, false)).toList();
  }

  private Line loadUnlessPresent(SeedTable table) {
    if (development.isEnabled() && development.isPrivate()) {
      return loadDirectly(table, this::isLeftover);
    }
    try {
      if (!exists(table)) {
        loader.loadAsJob(table, awaitInstance(table));
        awaitSettled(table.name());
        return loaded(table);
      }
    } catch (AdminException | ServiceException e) {
      // Another server with the same seed may have been faster.
      if (!exists(table)) {
        throw e;
      }
    }
    return kept(table.name());
  }

  /** Loads a table of the development instance, unless a table that must stay has its name. */
  private Line loadDirectly(SeedTable table, Predicate<TableRegistration> replaceable) {
    Deadline deadline = Deadline.after(TIMEOUT);
    return WHILE_BUSY.call(
        deadline,
        () -> {
          Optional<TableRegistration> existing =
              lookup.registration(ACCOUNT, table.name(), TableData.defaultDeadline());
          if (existing.isPresent()) {
            if (!DevelopmentInstance.holds(existing.get()) || !replaceable.test(existing.get())) {
              return kept(table.name());
            }
            development.discard(List.of(existing.get()), deadline);
          }
          loader.loadDirectly(table);
          return loaded(table);
        });
  }

  /** Returns whether a server has stopped while it deleted a table, or loaded it directly. */
  private boolean isLeftover(TableRegistration row) {
    return lookup
        .locate(row)
        .filter(LocatedTable::isLive)
        .map(LocatedTable::definition)
        .map(table ->
            table.status() == TableStatus.CREATING
                && table.dueAt() == null
                && !table.isMigrating()
                && !seedJobs.isBeingLoaded(table.id()))
        .orElse(true);
  }

  /** First waits for the import of an interrupted start, or of another server. */
  private boolean exists(SeedTable table) {
    seedJobs.activeImports(ACCOUNT, table.name()).forEach(id -> jobs.await(id, _ -> true));
    return awaitSettled(table.name());
  }

  /** Returns the instance for a table, which may still have been connecting. */
  private String awaitInstance(SeedTable table) {
    String requested = development.isEnabled() ? DevelopmentInstance.NAME : null;
    return WHILE_BUSY.call(
        Deadline.after(TIMEOUT),
        () -> {
          String instance = tables.place(table.name(), requested, TableData.defaultDeadline());
          lookup.backendOf(instance);
          return instance;
        });
  }

  /** Waits while a table is being created or deleted, and returns whether it exists. */
  private boolean awaitSettled(String name) {
    return WHILE_BUSY.call(
        Deadline.after(TIMEOUT),
        () -> {
          Optional<TableStatus> status =
              tables
                  .findIfPresent(
                      TableRef.named(name),
                      CallContext.forBackground(ACCOUNT, TableData.defaultDeadline()))
                  .map(TableInfo::status);
          if (status.filter(UNSETTLED::contains).isPresent()) {
            throw new TransientException("Table '" + name + "' is still " + status.get() + ".");
          }
          return status.isPresent();
        });
  }

  private static Line loaded(SeedTable table) {
    long items = table.itemCount();
    String text =
        table.items().isEmpty()
            ? "Created the empty table '" + table.name() + "'."
            : String.format(
                Locale.ROOT,
                "Loaded %,d item%s into '%s'.",
                items,
                items == 1 ? "" : "s",
                table.name());
    return new Line(text, true);
  }

  private static Line kept(String table) {
    return new Line("Kept the existing table '" + table + "'.", false);
  }

  @Override
  public List<String> reset() {
    return run(() -> reset(account -> true));
  }

  /**
   * Resets some accounts, which must include that of the seed.
   *
   * @throws ServiceException INTERNAL_SERVER_ERROR if it has stopped halfway. After any other
   *     failure, nothing was changed
   */
  List<String> reset(Predicate<String> accounts) {
    if (!development.isEnabled() || !development.isPrivate()) {
      throw ServiceException.validation(
          "Only a lone server with --dev can be reset. Nothing was changed.");
    }
    return inTurn(() -> {
      Seed seed = readOwnSeed();
      lookup.catalog(DevelopmentInstance.NAME).values().stream()
          .filter(table -> table.isLive() && accounts.test(table.definition().account()))
          .forEach(DevelopmentInstance::requireDiscardable);
      try {
        return replaceAll(accounts, seed);
      } catch (StorageException | ServiceException | FeatureException | AdminException e) {
        String problem = "The reset has stopped halfway. Repeat it.";
        LOG.warn("A reset has stopped halfway: {}", e.getMessage());
        throw new ServiceException(
            ErrorType.INTERNAL_SERVER_ERROR,
            problem + " Cause: " + e.getMessage(),
            problem + " The server's log has the cause.");
      }
    });
  }

  private Seed readOwnSeed() {
    try {
      return loader.read(Development.seed(context::getProperty));
    } catch (AdminException e) {
      throw ServiceException.validation(
          "The seed is invalid, so nothing was changed. " + e.getMessage());
    }
  }

  private List<String> replaceAll(Predicate<String> accounts, Seed seed) {
    List<String> lines = new ArrayList<>(List.of(clear(accounts)));
    development.listeners().forEach(ResetListener::afterClearing);
    lines.addAll(seed.notes());
    // A client may have created a table with a seeded name meanwhile.
    seed.tables().forEach(table -> lines.add(loadDirectly(table, namesake -> true).text()));
    development.listeners().forEach(listener -> lines.addAll(listener.afterSeeding()));
    return lines;
  }

  /** Deletes tables with their jobs and streams, and returns a sentence about that. */
  private String clear(Predicate<String> accounts) {
    List<TableRegistration> visible =
        lookup.registrations().stream().filter(table -> accounts.test(table.account())).toList();
    List<TableRegistration> old = visible.stream().filter(DevelopmentInstance::holds).toList();
    Set<TableId> ids = old.stream().map(TableRegistration::table).collect(Collectors.toSet());
    development.listeners().forEach(listener -> listener.beforeClearing(ids));
    seedJobs.cancelJobs(ids);
    Deadline deadline = Deadline.after(TIMEOUT);
    WHILE_BUSY.run(deadline, () -> development.discard(old, deadline));
    development.discardDeletedStreams(accounts);
    seedJobs.discardArchives(table -> accounts.test(table.account()) && isGone(table));
    return old.size() == visible.size()
        ? "Deleted all tables."
        : "Deleted the tables of instance '"
            + DevelopmentInstance.NAME
            + "'. Those of other instances stay.";
  }

  private boolean isGone(TableDefinition table) {
    return lookup
        .registration(table.account(), table.name(), TableData.defaultDeadline())
        .filter(row -> row.table().equals(table.id()))
        .isEmpty();
  }

  /** Returns whether a failure means that a table is unavailable, or a client is changing it. */
  private static boolean isBusy(RuntimeException failure) {
    return failure instanceof TransientException
        || failure instanceof StaleRevisionException
        || failure instanceof TableNotFoundException
        || (failure instanceof ServiceException error
            && (error.type().status() >= 500 || error.type() == ErrorType.RESOURCE_IN_USE));
  }

  @Override
  public boolean hasLastingState() {
    return run(seedJobs::hasLastingState);
  }
}
