package io.stillpoint.api.storage;

import io.stillpoint.api.backend.Limits;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.TableNotFoundException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Stores the tables of one backend instance. A table consists of an opaque definition document and
 * numbered {@link Spaces} of entries ordered by key. The engine builds expressions, indexes and
 * transactions on top of atomic reads and conditional batches. See
 * docs/writing-a-backend/storage-contract.md.
 *
 * <p>Register an implementation as an OSGi service with the {@link
 * io.stillpoint.api.backend.BackendProperties}. It must be thread-safe. Methods may block unless
 * stated otherwise, but must return by their deadline and within one second of {@link #abort}.
 *
 * <p>A read by key, a lock or a commit may fail with {@code LimitExceededException}, having changed
 * nothing, if the stored entries that it needs exceed a quarter of the heap.
 *
 * <p>The methods that return a stage must never block. The engine continues on the thread that
 * completes a stage, so release locks and connections first. If the service declares {@link
 * io.stillpoint.api.backend.BackendProperties#NON_BLOCKING}, the engine also calls these methods on
 * that thread and on network threads. A stage must complete no later than shortly after its
 * deadline, and within one second of {@link #abort}. It reports every failure as a {@code
 * StorageException}, optionally wrapped in a {@code CompletionException}. Dependent actions must
 * not block either. {@code BlockingCalls} in backend-support adapts a blocking driver.
 *
 * <p>On a durable instance, every change is durable when its call returns or its stage completes:
 * it survives a kill and a power loss. That holds for catalog changes and loads as it does for
 * commits.
 *
 * <p>Any method may fail with {@code TransientException}, including while the instance is
 * connecting, or with {@code InternalException}. Other errors are listed per method.
 */
@ConsumerType
public interface StorageEngine {
  /**
   * Permanently binds the instance to a deployment, unless it is already bound. A deployment is the
   * set of servers that share a metadata store.
   *
   * @param deployment the caller's deployment ID
   * @return the ID of the deployment that the instance is bound to
   */
  String join(String deployment, Deadline deadline);

  /**
   * Creates an empty LIVE table. A retry with the same ID returns the table's current record.
   *
   * @throws io.stillpoint.api.error.TableInUseException if another table has this account and name,
   *     or if the backend has rolled back an interrupted attempt, whose ID then needs a higher
   *     {@link NewTable#revision}
   * @throws io.stillpoint.api.error.OutcomeUnknownException if the table may have been created
   */
  StoredTable create(NewTable table, Deadline deadline);

  /** Returns a table's catalog record, even while the table is DELETING. */
  Optional<StoredTable> describe(TableId table, Deadline deadline);

  /** Returns all tables, including DELETING ones, ordered by account and name. */
  List<StoredTable> tables(Deadline deadline);

  /**
   * Replaces a table's document and set of spaces, and raises its revision. Once this method
   * returns, no call with an older revision can take effect, even one already in flight. New spaces
   * are empty. Removed spaces become unreachable immediately and may be dropped in the background.
   *
   * @throws TableNotFoundException if the table does not exist
   * @throws io.stillpoint.api.error.TableInUseException if the table is DELETING
   * @throws StaleRevisionException if the table is not at the expected revision
   * @throws io.stillpoint.api.error.OutcomeUnknownException if the table may have been altered
   */
  StoredTable alter(
      TableId table, long expectedRevision, Bytes document, Set<Integer> spaces, Deadline deadline);

  /**
   * Deletes a table and its entries. The backend may mark the table DELETING and finish in the
   * background, resuming after a restart. A failure must never leave entries without their table.
   * Deleting a DELETING table has no effect.
   *
   * @return the DELETING table, or empty if deletion is complete
   * @throws TableNotFoundException if the table does not exist
   * @throws StaleRevisionException if the table is LIVE at a different revision
   * @throws io.stillpoint.api.error.OutcomeUnknownException if deletion may have started
   */
  Optional<StoredTable> delete(TableRevision table, Deadline deadline);

  /** Like {@link #delete(TableRevision, Deadline)}, but deletes the table at any revision. */
  default Optional<StoredTable> delete(TableId table, Deadline deadline) {
    while (true) {
      StoredTable current =
          describe(table, deadline)
              .orElseThrow(() -> new TableNotFoundException("no table " + table));
      try {
        return delete(current.at(), deadline);
      } catch (StaleRevisionException e) {
        // The table was altered concurrently. Retry; the deadline bounds this loop.
      }
    }
  }

  /**
   * Reads entries from one or more tables, all as of one instant. A replicated backend may exempt
   * derived entries, and reads that are not {@code consistent}, from that instant.
   *
   * @param tables the expected revision of every table that the keys refer to
   * @param consistent whether the read must see every commit acknowledged before it started
   * @return one element per key in request order, with null for an absent entry. The stage fails
   *     with {@link StaleRevisionException} if a table is missing, DELETING or at a different
   *     revision
   */
  CompletionStage<List<@Nullable Entry>> read(
      List<TableRevision> tables, List<ReadKey> keys, boolean consistent, Deadline deadline);

  /**
   * Like {@link #read}, but each entry may be from a different instant. Override this method if an
   * atomic read costs more.
   */
  default CompletionStage<List<@Nullable Entry>> readEach(
      List<TableRevision> tables, List<ReadKey> keys, boolean consistent, Deadline deadline) {
    return read(tables, keys, consistent, deadline);
  }

  /**
   * Reads one page of a range. The page has only committed entries, and is as of one instant if the
   * database can provide that. The page is empty only if the range is.
   *
   * <p>Each page is a read of its own. A request that starts where an earlier page ended checks the
   * revision again and, if it is consistent, sees the writes that were acknowledged in between.
   *
   * @return the page, or a failure as for {@link #read}
   */
  CompletionStage<Page> range(RangeRequest request, Deadline deadline);

  /**
   * Applies a batch atomically, across any tables of this instance. Commits are serializable:
   * checking the revisions and expectations and applying the changes is one indivisible step.
   *
   * @return the outcome. The stage fails with {@code LimitExceededException}, before any lookup, if
   *     the batch exceeds the {@link #limits}
   */
  CompletionStage<CommitOutcome> commit(Batch batch, Deadline deadline);

  /**
   * Locks present or absent keys against other writers. The engine uses this optional method after
   * an optimistic write has repeatedly lost to concurrent writers.
   *
   * @param tables the expected revision of every table that the keys refer to
   * @param keys distinct keys. To guard a derived entry, lock its {@linkplain Change#owner owner}
   * @param deadline when the lock expires; the engine requests one second
   * @return empty if the backend does not support locks
   * @throws io.stillpoint.api.error.TransientException if the keys stay locked until the deadline
   * @throws StaleRevisionException as for {@link #read}
   */
  default Optional<KeyLock> lock(
      List<TableRevision> tables, List<ReadKey> keys, Deadline deadline) {
    return Optional.empty();
  }

  /**
   * Bulk-loads entries, keeping their write IDs and replacing existing entries. The load is not
   * atomic: after any error, the caller must retry it or discard the table. The caller must also
   * {@link #alter} the table before admitting client writes, which fences any delayed load. Once a
   * load has returned, consistent reads and commits see its entries.
   *
   * @throws StaleRevisionException as for {@link #read}
   * @throws io.stillpoint.api.error.OutcomeUnknownException if some entries may have been written
   */
  void load(TableRevision table, int space, List<Entry> entries, Deadline deadline);

  /**
   * Like {@link #load}, but loads items together with their derived entries. A failure must not
   * leave a derived entry without its item. A backend whose loads lock {@linkplain Change#owner
   * owners} must override this method.
   */
  default void loadItems(TableRevision table, List<LoadedItem> items, Deadline deadline) {
    Map<Integer, List<Entry>> derived = new TreeMap<>();
    for (LoadedItem item : items) {
      item.derived()
          .forEach((space, entry) ->
              derived.computeIfAbsent(space, key -> new ArrayList<>()).add(entry));
    }
    load(table, Spaces.ITEMS, items.stream().map(LoadedItem::item).toList(), deadline);
    derived.forEach((space, entries) -> load(table, space, entries, deadline));
  }

  /**
   * Forces every acknowledged change, including loads, to stable storage, for example by flushing
   * memory tables. This is a second safeguard, which the engine calls before it reports a bulk load
   * as complete, and before a swap gives up the other copy of a table. Without it, loads complete
   * with a warning, and the operator must force {@code swap:finish}.
   *
   * @return true if all of these changes are durable; false if the backend cannot confirm that
   */
  default boolean flush(Deadline deadline) {
    return false;
  }

  /**
   * Returns the size of a space. May be slow or approximate; the engine caches the result.
   *
   * @throws StaleRevisionException as for {@link #read}
   */
  SpaceSize measure(TableRevision table, int space, Deadline deadline);

  /** Returns the limits and the currently free capacity. Must not block. */
  Limits limits();

  /** Returns the optional diagnostics facet, never null. Must not block. */
  default Diagnostics diagnostics() {
    return Diagnostics.NONE;
  }

  /**
   * Takes the instance out of service. Called once; must not block. Within one second, blocked
   * calls and pending reads must fail with {@code TransientException}, and pending commits must
   * complete as transient or, if they may have been applied, as unknown. Open snapshots end, and
   * later calls are rejected.
   */
  void abort();
}
