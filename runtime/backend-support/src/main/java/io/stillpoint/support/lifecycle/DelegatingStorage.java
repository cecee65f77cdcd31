package io.stillpoint.support.lifecycle;

import io.stillpoint.api.backend.Limits;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Diagnostics;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.KeyLock;
import io.stillpoint.api.storage.LoadedItem;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.SpaceSize;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.support.concurrent.Stages;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Forwards storage calls to the current session, so that the registered service stays the same
 * object when the instance reopens its database.
 */
public final class DelegatingStorage implements StorageEngine {
  private final Supplier<StorageEngine> current;
  private final Supplier<Limits> limits;
  private final Runnable onAbort;

  /**
   * Creates the service. The last two arguments implement the methods that must also work without a
   * session.
   *
   * @param current returns the session's storage, or throws {@link TransientException} if there is
   *     none
   */
  public DelegatingStorage(
      Supplier<StorageEngine> current, Supplier<Limits> limits, Runnable onAbort) {

    this.current = current;
    this.limits = limits;
    this.onAbort = onAbort;
  }

  @Override
  public String join(String deployment, Deadline deadline) {
    return current.get().join(deployment, deadline);
  }

  @Override
  public StoredTable create(NewTable table, Deadline deadline) {
    return current.get().create(table, deadline);
  }

  @Override
  public Optional<StoredTable> describe(TableId table, Deadline deadline) {
    return current.get().describe(table, deadline);
  }

  @Override
  public List<StoredTable> tables(Deadline deadline) {
    return current.get().tables(deadline);
  }

  @Override
  public StoredTable alter(
      TableId table,
      long expectedRevision,
      Bytes document,
      Set<Integer> spaces,
      Deadline deadline) {
    return current.get().alter(table, expectedRevision, document, spaces, deadline);
  }

  @Override
  public Optional<StoredTable> delete(TableRevision table, Deadline deadline) {
    return current.get().delete(table, deadline);
  }

  @Override
  public CompletionStage<List<Entry>> read(
      List<TableRevision> tables, List<ReadKey> keys, boolean consistent, Deadline deadline) {
    return Stages.call(() -> current.get().read(tables, keys, consistent, deadline));
  }

  @Override
  public CompletionStage<List<Entry>> readEach(
      List<TableRevision> tables, List<ReadKey> keys, boolean consistent, Deadline deadline) {
    return Stages.call(() -> current.get().readEach(tables, keys, consistent, deadline));
  }

  @Override
  public Optional<KeyLock> lock(List<TableRevision> tables, List<ReadKey> keys, Deadline deadline) {
    return current.get().lock(tables, keys, deadline);
  }

  @Override
  public CompletionStage<Page> range(RangeRequest request, Deadline deadline) {
    return Stages.call(() -> current.get().range(request, deadline));
  }

  @Override
  public CompletionStage<CommitOutcome> commit(Batch batch, Deadline deadline) {
    StorageEngine storage;
    try {
      storage = current.get();
    } catch (TransientException e) {
      return CompletableFuture.completedStage(
          new CommitOutcome.Transient(String.valueOf(e.getMessage())));
    }
    return storage.commit(batch, deadline);
  }

  @Override
  public void load(TableRevision table, int space, List<Entry> entries, Deadline deadline) {
    current.get().load(table, space, entries, deadline);
  }

  @Override
  public void loadItems(TableRevision table, List<LoadedItem> items, Deadline deadline) {
    current.get().loadItems(table, items, deadline);
  }

  @Override
  public boolean flush(Deadline deadline) {
    return current.get().flush(deadline);
  }

  @Override
  public SpaceSize measure(TableRevision table, int space, Deadline deadline) {
    return current.get().measure(table, space, deadline);
  }

  @Override
  public Limits limits() {
    return limits.get();
  }

  @Override
  public Diagnostics diagnostics() {
    try {
      return current.get().diagnostics();
    } catch (TransientException e) {
      return Diagnostics.NONE;
    }
  }

  @Override
  public void abort() {
    onAbort.run();
  }
}
