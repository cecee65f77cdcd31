package io.stillpoint.engine.admin.impl;

import io.stillpoint.api.backend.Limits;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.error.UnsupportedException;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.ExportRequest;
import io.stillpoint.engine.admin.ExportSummary;
import io.stillpoint.engine.admin.SnapshotCapacity;
import io.stillpoint.engine.admin.SnapshotSummary;
import io.stillpoint.engine.admin.Snapshots;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.backend.MissingServiceException;
import io.stillpoint.engine.backend.SnapshotDirectory;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.catalog.TableLocator;
import io.stillpoint.engine.catalog.TableRegistration;
import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.engine.snapshot.ItemExport;
import io.stillpoint.engine.snapshot.LogicalCopy;
import io.stillpoint.engine.snapshot.OpenSnapshot;
import io.stillpoint.engine.snapshot.PartialFiles;
import io.stillpoint.engine.snapshot.SnapshotSource;
import io.stillpoint.format.table.TableSnapshots;
import io.stillpoint.format.table.TableSwap;
import io.stillpoint.support.concurrent.Threads;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/**
 * Implements {@link Snapshots}: runs exports and online copies, and tracks the open snapshots. When
 * a snapshot service is unregistered, its snapshots are expired in the background, so that readers
 * learn the reason before the instance is aborted.
 */
@Component(service = {Snapshots.class, SnapshotSource.class})
public final class SnapshotAdmin implements Snapshots, SnapshotSource {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final long SHUTDOWN_TIMEOUT_SECONDS = 2;

  private final BackendDirectory backends;
  private final NameRegistry registry;
  private final SnapshotDirectory directory;
  private final TableLocator locator;
  private final Map<Long, Listed> open = new ConcurrentSkipListMap<>();
  private final AtomicLong ids = new AtomicLong();
  private volatile PartialFiles partialFiles = new PartialFiles(null);

  /** Each export holds the read lock, which lets shutdown wait for all of them. */
  private final ReadWriteLock exporting = new ReentrantReadWriteLock();

  /** An open snapshot with the details that {@code snapshot:list} shows. */
  private record Listed(
      long id,
      String account,
      String table,
      String instance,
      String purpose,
      OpenSnapshot snapshot) {
    SnapshotSummary summary() {
      long items = snapshot.items();
      double rate = items / Math.max(1e-3, snapshot.age().toNanos() / 1e9);
      return new SnapshotSummary(
          id, account, table, instance, snapshot.openedAt(), items, rate, purpose);
    }
  }

  @Activate
  public SnapshotAdmin(
      @Reference BackendDirectory backends,
      @Reference NameRegistry registry,
      @Reference SnapshotDirectory directory) {
    this.backends = backends;
    this.registry = registry;
    this.directory = directory;
    locator = new TableLocator(backends, registry);
    directory.onRemoved(this::expireSnapshotsOf);
  }

  @Activate
  void deletePartialFiles(BundleContext context) {
    String data = context.getProperty("stillpoint.data");
    partialFiles = new PartialFiles(data == null ? null : Path.of(data, "data", "partial-files"));
    partialFiles.cleanUp();
  }

  private void expireSnapshotsOf(SnapshotEngine removed) {
    List<OpenSnapshot> affected =
        open.values().stream()
            .map(Listed::snapshot)
            .filter(snapshot -> snapshot.wasOpenedBy(removed))
            .toList();
    if (!affected.isEmpty()) {
      Threads.start(
          "stillpoint-snapshots",
          () -> affected.forEach(snapshot -> snapshot.expire("its backend instance was stopped")));
    }
  }

  /**
   * Expires all snapshots at shutdown (OPS-8), and waits briefly for exports to delete their
   * partial files.
   */
  @Deactivate
  public void close() {
    directory.onRemoved(removed -> {});
    List.copyOf(open.values()).forEach(listed -> listed.snapshot().expire("the engine stopped"));
    try {
      if (exporting.writeLock().tryLock(SHUTDOWN_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        exporting.writeLock().unlock();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Opens a snapshot on the instance that serves a table, and lists it until it is closed.
   *
   * @param purpose the purpose shown by {@code snapshot:list}
   * @param anyOrder whether to read in the fastest order instead of key order
   * @throws AdminException if the table does not exist
   * @throws StorageException if the instance cannot open the snapshot
   * @throws ServiceException if the instance or the metadata store is unavailable
   */
  OpenSnapshot open(String account, String table, String purpose, boolean anyOrder) {
    TableRegistration row = registration(account, table);
    while (true) {
      String instance = servingCopy(row).instance();
      SnapshotEngine engine = directory.snapshots(instance);
      TableSnapshot opened =
          engine.openTableSnapshot(account, table, Deadline.after(SnapshotDirectory.OPEN_TIMEOUT));
      if (isServing(TableSnapshots.definition(opened.table()).swap())) {
        return track(engine, opened, instance, purpose, anyOrder);
      }
      // A swap cut over after the table was located; locate it again.
      opened.close();
    }
  }

  private OpenSnapshot open(ExportRequest request) {
    String purpose =
        request.file() == null ? "export (output discarded)" : "export to " + request.file();
    if (!request.logical()) {
      return open(request.account(), request.table(), purpose, request.anyOrder());
    }
    return openLogical(request.account(), request.table(), purpose);
  }

  @Override
  public OpenSnapshot openForBackup(String account, String table, String purpose) {
    try {
      return open(account, table, purpose, false);
    } catch (UnsupportedException e) {
      return openLogical(account, table, purpose);
    } catch (MissingServiceException e) {
      // Services register one by one. An instance with permits is about to offer snapshots.
      try (Lease<StorageEngine> lease =
          backends.lease(servingCopy(registration(account, table)).instance())) {
        if (lease.service().limits().permits() > 0) {
          throw new TransientException(e.getMessage(), e);
        }
      }
      return openLogical(account, table, purpose);
    }
  }

  private OpenSnapshot openLogical(String account, String name, String purpose) {
    LocatedTable table = servingCopy(registration(account, name));
    return track(
        null, new LogicalCopy(backends, table), table.instance(), "logical " + purpose, true);
  }

  private OpenSnapshot track(
      SnapshotEngine engine,
      TableSnapshot opened,
      String instance,
      String purpose,
      boolean anyOrder) {
    long id = ids.incrementAndGet();
    OpenSnapshot snapshot = new OpenSnapshot(engine, opened, anyOrder, () -> open.remove(id));
    open.put(
        id,
        new Listed(
            id, opened.table().account(), opened.table().name(), instance, purpose, snapshot));
    return snapshot;
  }

  private TableRegistration registration(String account, String table) {
    return registry
        .find(account, table, Deadline.after(TIMEOUT))
        .orElseThrow(() -> AdminException.tableNotFound(account, table));
  }

  /**
   * Returns the copy that serves a table. The registry alone is not enough: it lags behind a
   * cutover.
   */
  private LocatedTable servingCopy(TableRegistration row) {
    return locator
        .locate(row, Deadline.after(TIMEOUT))
        .orElseThrow(() -> AdminException.tableNotFound(row.account(), row.name()));
  }

  private static boolean isServing(TableSwap swap) {
    return swap == null || swap.serves();
  }

  @Override
  public List<SnapshotSummary> list() {
    return open.values().stream().map(Listed::summary).toList();
  }

  @Override
  public List<SnapshotCapacity> capacities() {
    List<SnapshotCapacity> capacities = new ArrayList<>();
    for (String instance : directory.instances()) {
      try (Lease<StorageEngine> lease = backends.lease(instance)) {
        Limits limits = lease.service().limits();
        capacities.add(
            new SnapshotCapacity(
                instance,
                limits.permits(),
                limits.freePermits(),
                lease.service().diagnostics().gauges()));
      } catch (ServiceException e) {
        // An unavailable instance has no capacity.
        capacities.add(new SnapshotCapacity(instance, 0, 0, List.of()));
      }
    }
    return capacities;
  }

  @Override
  public void close(long id) {
    Listed listed = open.get(id);
    if (listed == null) {
      throw new AdminException(
          "No snapshot " + id + " is open. Run snapshot:list to see the open snapshots.");
    }
    listed.snapshot().expire("it was closed by snapshot:close");
  }

  @Override
  public ExportSummary export(ExportRequest request, Predicate<ExportSummary> progress) {
    return partialFiles.whileWriting(request.file(), () -> runExport(request, progress));
  }

  private ExportSummary runExport(ExportRequest request, Predicate<ExportSummary> progress) {
    String table = request.table();
    Path file = request.file();
    if (file != null) {
      requireNewFile(file);
    }
    exporting.readLock().lock();
    try (OpenSnapshot snapshot = open(request)) {
      LongPredicate onProgress = bytes -> progress.test(summary(snapshot, bytes));
      return summary(
          snapshot, new ItemExport(snapshot, file, request.itemsPerSecond(), onProgress).run());
    } catch (CancellationException e) {
      throw new AdminException("The export was canceled and its partial file was deleted.");
    } catch (MissingServiceException | UnsupportedException e) {
      throw new AdminException(
          e.getMessage() + " Add --logical to export a copy that is not of one instant.");
    } catch (StorageException | ServiceException e) {
      throw new AdminException("Table " + table + " was not exported: " + e.getMessage());
    } catch (IllegalArgumentException e) {
      throw new AdminException("Table " + table + " contains a malformed item: " + e.getMessage());
    } catch (FileAlreadyExistsException e) {
      throw alreadyExists(file);
    } catch (IOException e) {
      throw new AdminException(file + " cannot be written: " + e);
    } finally {
      exporting.readLock().unlock();
    }
  }

  @Override
  public long copy(String instance, Path file, LongConsumer progress) {
    return partialFiles.whileWriting(file, () -> runCopy(instance, file, progress));
  }

  private long runCopy(String instance, Path file, LongConsumer progress) {
    requireNewFile(file);
    try {
      return directory.copies(instance).copyTo(file, progress);
    } catch (MissingServiceException e) {
      throw new AdminException(e.getMessage());
    } catch (StorageException | ServiceException e) {
      throw new AdminException("'" + instance + "' was not copied: " + e.getMessage());
    } catch (FileAlreadyExistsException e) {
      throw alreadyExists(file);
    } catch (IOException e) {
      throw new AdminException(file + " cannot be written: " + e);
    }
  }

  private static void requireNewFile(Path file) {
    if (!file.isAbsolute()) {
      throw new AdminException(
          "Give an absolute path: the server writes the file and has its own working directory.");
    }
    if (Files.exists(file)) {
      throw alreadyExists(file);
    }
    if (!Files.isDirectory(file.getParent())) {
      throw new AdminException("There is no folder " + file.getParent() + "; create it first.");
    }
  }

  private static AdminException alreadyExists(Path file) {
    return new AdminException(file + " exists; choose another name, or remove it.");
  }

  private static ExportSummary summary(OpenSnapshot snapshot, long bytes) {
    return new ExportSummary(
        snapshot.items(),
        bytes,
        snapshot.age(),
        snapshot.keyOrdered(),
        snapshot.marker(),
        snapshot.openedAt());
  }
}
