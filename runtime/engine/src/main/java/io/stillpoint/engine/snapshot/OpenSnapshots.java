package io.stillpoint.engine.snapshot;

import io.stillpoint.api.backend.Limits;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.UnsupportedException;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Gauge;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.ExportRequest;
import io.stillpoint.engine.admin.ExportSummary;
import io.stillpoint.engine.admin.SnapshotCapacity;
import io.stillpoint.engine.admin.SnapshotSummary;
import io.stillpoint.engine.admin.Snapshots;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.catalog.TableLocator;
import io.stillpoint.engine.catalog.TableRegistration;
import io.stillpoint.engine.directory.BackendDirectory;
import io.stillpoint.engine.directory.Lease;
import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.format.table.TableSnapshots;
import io.stillpoint.format.table.TableSwap;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/**
 * The snapshots that this engine holds. One whose service goes is ended at once, in a thread of its
 * own, so that its reader learns it before the instance is aborted.
 */
@Component(service = Snapshots.class)
public final class OpenSnapshots implements Snapshots {
  private static final Duration PATIENCE = Duration.ofSeconds(5);
  private static final long STOPPING_SECONDS = 2;

  private final BackendDirectory backends;
  private final NameRegistry registry;
  private final SnapshotDirectory directory;
  private final TableLocator sides;
  private final Map<Long, OpenSnapshot> open = new ConcurrentSkipListMap<>();
  private final AtomicLong ids = new AtomicLong();

  /** Each export shares it. */
  private final ReadWriteLock exporting = new ReentrantReadWriteLock();

  @Activate
  public OpenSnapshots(
      @Reference BackendDirectory backends,
      @Reference NameRegistry registry,
      @Reference SnapshotDirectory directory) {
    this.backends = backends;
    this.registry = registry;
    this.directory = directory;
    sides = new TableLocator(backends);
    directory.onGone(this::endAllOf);
  }

  private void endAllOf(SnapshotEngine gone) {
    List<OpenSnapshot> theirs = open.values().stream().filter(one -> one.isOf(gone)).toList();
    if (!theirs.isEmpty()) {
      Thread ending =
          new Thread(
              () -> theirs.forEach(one -> one.end("its backend instance left service")),
              "stillpoint-snapshots");
      ending.setDaemon(true);
      ending.start();
    }
  }

  /**
   * The engine stops: what it holds ends (OPS-8). Waits shortly for exports, so that their
   * unfinished files are removed before the process ends.
   */
  @Deactivate
  public void close() {
    directory.onGone(gone -> {});
    List.copyOf(open.values()).forEach(one -> one.end("the engine stopped"));
    try {
      if (exporting.writeLock().tryLock(STOPPING_SECONDS, TimeUnit.SECONDS)) {
        exporting.writeLock().unlock();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Opens a snapshot of a table, wherever it is, and keeps it in the list until it is closed.
   *
   * @param holder what it is for, for the list
   * @param anyOrder whether its items may come in the order that is read fastest
   * @throws AdminException if there is no such table, or its instance has no snapshots
   * @throws StorageException if the instance refuses
   * @throws ServiceException if the instance or the registry is away
   */
  OpenSnapshot open(String account, String table, String holder, boolean anyOrder) {
    TableRegistration row =
        registry
            .find(account, table, Deadline.after(PATIENCE))
            .orElseThrow(() -> AdminException.noTable(account, table));
    while (true) {
      String instance = serving(row);
      SnapshotEngine engine = directory.snapshots(instance);
      TableSnapshot opened = engine.openTableSnapshot(account, table);
      if (isServing(TableSnapshots.definition(opened.table()).swap())) {
        long id = ids.incrementAndGet();
        OpenSnapshot snapshot =
            new OpenSnapshot(
                id,
                account,
                table,
                instance,
                holder,
                engine,
                opened,
                anyOrder,
                () -> open.remove(id));
        open.put(id, snapshot);
        return snapshot;
      }
      // The table has changed sides since the look.
      opened.close();
    }
  }

  /** Where clients find the table: the registry learns last that it has changed sides. */
  private String serving(TableRegistration row) {
    Optional<LocatedTable> placed =
        sides.find(row.instance(), row.table(), Deadline.after(PATIENCE));
    if (placed.isPresent() && !isServing(placed.get().swap())) {
      throw new AdminException(
          "Table "
              + row.name()
              + " has left '"
              + placed.get().instance()
              + "', and is not where it went; see swap:status.");
    }
    return placed.map(LocatedTable::instance).orElse(row.instance());
  }

  private static boolean isServing(TableSwap swap) {
    return swap == null || swap.serves();
  }

  @Override
  public List<SnapshotSummary> list() {
    return open.values().stream().map(OpenSnapshot::summary).toList();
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
                lease.service().diagnostics().gauges().stream()
                    .collect(Collectors.toMap(Gauge::name, Gauge::value))));
      } catch (ServiceException e) {
        // It does not serve: it allows none, and backend:list says why.
        capacities.add(new SnapshotCapacity(instance, 0, 0, Map.of()));
      }
    }
    return capacities;
  }

  @Override
  public void close(long id) {
    OpenSnapshot snapshot = open.get(id);
    if (snapshot == null) {
      throw new AdminException(
          "No snapshot " + id + " is open; snapshot:list shows those that are.");
    }
    snapshot.end("snapshot:close ended it");
  }

  @Override
  public ExportSummary export(ExportRequest request, Predicate<ExportSummary> progress) {
    String table = request.table();
    Path file = request.file();
    if (file != null) {
      requireFree(file);
    }
    exporting.readLock().lock();
    try (OpenSnapshot snapshot =
        open(
            request.account(),
            table,
            file == null ? "export to nowhere" : "export to " + file,
            request.anyOrder())) {
      return new ItemExport(snapshot, request, progress).run();
    } catch (UnsupportedException e) {
      throw new AdminException(
          e.getMessage() + " Without snapshots the table can be neither exported nor backed up.");
    } catch (StorageException | ServiceException e) {
      throw new AdminException("Table " + table + " was not exported: " + e.getMessage());
    } catch (IllegalArgumentException e) {
      throw new AdminException("Table " + table + " has an item that is none: " + e.getMessage());
    } catch (FileAlreadyExistsException e) {
      throw exists(file);
    } catch (IOException e) {
      throw new AdminException(file + " cannot be written: " + e);
    } finally {
      exporting.readLock().unlock();
    }
  }

  @Override
  public long copy(String instance, Path file, LongConsumer progress) {
    requireFree(file);
    try {
      return directory.copies(instance).copyTo(file, progress);
    } catch (StorageException | ServiceException e) {
      throw new AdminException("'" + instance + "' was not copied: " + e.getMessage());
    } catch (FileAlreadyExistsException e) {
      throw exists(file);
    } catch (IOException e) {
      throw new AdminException(file + " cannot be written: " + e);
    }
  }

  private static void requireFree(Path file) {
    if (!file.isAbsolute()) {
      throw new AdminException(
          "Give an absolute path: the server writes the file, from another folder than yours.");
    }
    if (Files.exists(file)) {
      throw exists(file);
    }
    if (!Files.isDirectory(file.getParent())) {
      throw new AdminException("There is no folder " + file.getParent() + "; make it first.");
    }
  }

  private static AdminException exists(Path file) {
    return new AdminException(file + " exists; choose another name, or remove it.");
  }
}
