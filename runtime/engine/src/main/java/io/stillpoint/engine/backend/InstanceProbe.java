package io.stillpoint.engine.backend;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.LimitExceededException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.error.UnsupportedException;
import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.engine.admin.InstanceChecks;
import io.stillpoint.format.table.SystemTables;
import io.stillpoint.protocol.error.Throwables;
import io.stillpoint.support.concurrent.Failures;
import io.stillpoint.support.concurrent.Retry;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.support.concurrent.Threads;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Implements {@link InstanceChecks} with a short-lived entry in the table of stamps. */
@Component
public final class InstanceProbe implements InstanceChecks {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** Another server may create or alter the table at the same time. */
  private static final Retry RETRY = Retry.on(StorageException.class).atMost(3);

  private static final TableId TABLE = SystemTables.STAMPS.id();

  private final BackendDirectory backends;
  private final SnapshotDirectory snapshots;

  @Activate
  public InstanceProbe(
      @Reference BackendDirectory backends, @Reference SnapshotDirectory snapshots) {
    this.backends = backends;
    this.snapshots = snapshots;
  }

  @Override
  public Optional<String> probe(String instance) {
    // On a thread of its own, because nothing else limits a snapshot that hangs.
    FutureTask<?> probe = new FutureTask<>(() -> probeWithRetries(instance), instance);
    Threads.start("stillpoint-probe-" + instance, probe);
    String reason;
    try {
      probe.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      return Optional.empty();
    } catch (ExecutionException e) {
      reason = Throwables.message(Failures.cause(e));
    } catch (TimeoutException e) {
      reason = "it took over " + TIMEOUT.toSeconds() + " s";
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      reason = "it was interrupted";
    }
    probe.cancel(true);
    return Optional.of(
        "'" + instance + "' failed its probe: " + reason + (reason.endsWith(".") ? "" : "."));
  }

  private void probeWithRetries(String instance) {
    Deadline deadline = Deadline.after(TIMEOUT);
    RETRY.run(
        deadline,
        () -> {
          try (Lease<StorageEngine> lease = backends.lease(instance)) {
            probe(instance, lease.service(), deadline);
          }
        });
  }

  private void probe(String instance, StorageEngine storage, Deadline deadline) {
    TableRevision table =
        storage
            .describe(TABLE, deadline)
            .filter(found -> found.state() == TableState.LIVE)
            .orElseGet(
                () ->
                    storage.create(
                        SystemTables.creation(SystemTables.STAMPS, backends.clock().instant()),
                        deadline))
            .at();
    // The other keys are the names of instances, which have no slash.
    Bytes value = Bytes.utf8("probe/" + UUID.randomUUID());
    EntryKey key = new EntryKey(value, Bytes.EMPTY);
    commit(
        storage, table, Change.put(TABLE, Spaces.ITEMS, key, Expectation.any(), value), deadline);
    try {
      List<ReadKey> keys = List.of(new ReadKey(TABLE, Spaces.ITEMS, key));
      Entry read = Stages.await(storage.read(List.of(table), keys, true, deadline)).get(0);
      if (read == null || !read.value().equals(value)) {
        throw new TransientException("a read did not return what was written");
      }
      requireInSnapshot(instance, value, deadline);
    } finally {
      commit(storage, table, Change.delete(TABLE, Spaces.ITEMS, key, Expectation.any()), deadline);
    }
  }

  private static void commit(
      StorageEngine storage, TableRevision table, Change change, Deadline deadline) {
    Batch batch = new Batch(WriteId.fresh(), List.of(table), List.of(change));
    CommitOutcome outcome = Stages.await(storage.commit(batch, deadline));
    if (!(outcome instanceof CommitOutcome.Applied)) {
      throw new TransientException("a write ended as " + outcome);
    }
  }

  private void requireInSnapshot(String instance, Bytes value, Deadline deadline) {
    try (TableSnapshot snapshot =
            snapshots
                .snapshots(instance)
                .openTableSnapshot(SystemTables.ACCOUNT, SystemTables.STAMPS.name(), deadline);
        EntryCursor entries = snapshot.items()) {
      for (Entry entry = entries.next();
          entry != null && !deadline.hasPassed();
          entry = entries.next()) {
        if (entry.value().equals(value)) {
          return;
        }
      }
      throw new TransientException("a snapshot lacks what was written");
    } catch (MissingServiceException | UnsupportedException | LimitExceededException e) {
      // The backend has no snapshots, or backups hold all its permits.
    }
  }
}
