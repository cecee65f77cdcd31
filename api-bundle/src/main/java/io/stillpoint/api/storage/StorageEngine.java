package io.stillpoint.api.storage;

import io.stillpoint.api.backend.Limits;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.TableNotFoundException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.osgi.annotation.versioning.ProviderType;

/**
 * One instance's storage: per table, numbered spaces of entries ordered by key. A backend knows
 * nothing of expressions, indexes or streams; it keeps bytes, reads them at one instant and changes
 * them in conditional batches under the revision of the table's definition
 * (docs/writing-a-backend/storage-contract.md).
 *
 * <p>Registered as an OSGi service with the properties of {@link
 * io.stillpoint.api.backend.BackendProperties}. Every method but {@link #commit} and {@link
 * #beginRead} blocks; all may be called from any thread and return by their deadline, or within a
 * second of {@link #abort}. The errors are those of {@link
 * io.stillpoint.api.error.StorageException}: {@code TransientException} (also while connecting) and
 * {@code InternalException} may come from any method; the others are named where they may come.
 *
 * <p>Implemented by backends: a method added here is a new contract version (RT-7).
 */
@ProviderType
public interface StorageEngine {
  /**
   * Binds the instance to a cluster of servers, once for its life.
   *
   * @param cluster the cluster's id
   * @return the cluster that the instance belongs to: the argument, unless it already had another
   */
  String join(String cluster, Deadline deadline);

  /**
   * Creates a table, LIVE and empty. Repeating it with the same id returns the table as it is now.
   *
   * @throws io.stillpoint.api.error.TableInUseException if another table has the account and name
   * @throws io.stillpoint.api.error.OutcomeUnknownException if it may have been created
   */
  StoredTable create(NewTable table, Deadline deadline);

  /** A table by id, DELETING ones included; empty if the instance has none. */
  Optional<StoredTable> describe(TableId table, Deadline deadline);

  /** Every table of the instance, DELETING ones included, ordered by account, then name. */
  List<StoredTable> tables(Deadline deadline);

  /**
   * Replaces a table's document and its set of spaces, and raises its revision: when this returns,
   * no call planned under an older revision can take effect. New spaces are empty. A space that is
   * no longer named is unreachable at once; its storage is reclaimed in the background.
   *
   * @throws io.stillpoint.api.error.TableNotFoundException if the instance has no such table
   * @throws io.stillpoint.api.error.TableInUseException if it is DELETING
   * @throws io.stillpoint.api.error.StaleRevisionException if its revision is not the expected one
   * @throws io.stillpoint.api.error.OutcomeUnknownException if it may have been changed
   */
  StoredTable alter(
      TableId table, long expectedRevision, Bytes document, Set<Integer> spaces, Deadline deadline);

  /**
   * Deletes a table and all its entries, if nobody has changed its definition since. Once this has
   * returned, the table is gone or DELETING and goes away by itself, also after a restart; no order
   * of failures leaves entries without their table. Deleting a DELETING table changes nothing.
   *
   * @return the table as it is now; empty if it is gone already
   * @throws io.stillpoint.api.error.TableNotFoundException if the instance has no such table
   * @throws io.stillpoint.api.error.StaleRevisionException if it is LIVE at another revision
   * @throws io.stillpoint.api.error.OutcomeUnknownException if deletion may have begun
   */
  Optional<StoredTable> delete(TableRevision table, Deadline deadline);

  /** Deletes a table whatever its definition is; otherwise as the other. */
  default Optional<StoredTable> delete(TableId table, Deadline deadline) {
    while (true) {
      StoredTable current =
          describe(table, deadline)
              .orElseThrow(() -> new TableNotFoundException("no table " + table));
      try {
        return delete(current.at(), deadline);
      } catch (StaleRevisionException e) {
        // It was changed since; whoever goes on changing it is outlasted, or the deadline passes.
      }
    }
  }

  /**
   * Entries of one instant, of one or more tables of the instance.
   *
   * @param tables every table that a key names, at the revision the read was planned under
   * @param consistent whether it must see every commit that was acknowledged before it began
   * @return an element for each key, in their order; null where there is no entry
   * @throws io.stillpoint.api.error.StaleRevisionException if a revision is not the current one,
   *     the table is DELETING or there is none
   */
  List<Entry> read(
      List<TableRevision> tables, List<ReadKey> keys, boolean consistent, Deadline deadline);

  /**
   * Begins a {@link #read} without waiting for anything, so that it can be called on threads that
   * must not block, such as those of the network: that saves a read two changes of threads.
   *
   * @return a stage of the answer, under the rules of {@link #commit}'s and with the errors of
   *     {@link #read}; empty if the backend would have to wait for this read, which is not begun
   *     then
   */
  default Optional<CompletionStage<List<Entry>>> beginRead(
      List<TableRevision> tables, List<ReadKey> keys, boolean consistent, Deadline deadline) {
    return Optional.empty();
  }

  /**
   * A page of a range, of one instant; at least one entry if there is any.
   *
   * @throws io.stillpoint.api.error.StaleRevisionException as {@link #read}
   */
  Page range(RangeRequest request, Deadline deadline);

  /**
   * Applies a batch, all or nothing, in one place in the order of all commits to its tables: each
   * expectation is checked against the state that the batch changes.
   *
   * <p>Need not wait for the end, so that the caller's thread is free meanwhile; a backend that
   * does wait returns a completed stage. The stage completes once, on a thread of the backend's,
   * soon after the deadline at the latest, or within a second of {@link #abort}. Whatever depends
   * on it may run on the thread that completes it, so it must neither block nor take long.
   *
   * <p>Every failure comes through the stage, which then completes with a {@code StorageException},
   * alone or as the cause of a {@code CompletionException}; only misuse, such as a null, is thrown.
   *
   * @return a stage of the outcome. Its errors: {@code LimitExceededException} if the batch is over
   *     {@link #limits}, {@code UnsupportedException} if it spans more than the instance's {@link
   *     io.stillpoint.api.backend.Atomicity} allows; for both, nothing was looked up
   */
  CompletionStage<CommitOutcome> commit(Batch batch, Deadline deadline);

  /**
   * Whether {@link #commit} may wait for anything: a connection, a full queue, the end. One that
   * never does is also called on threads that must not block, such as those of the network, which
   * saves a change of threads for each write. Always the same; never blocks.
   */
  default boolean commitMayBlock() {
    return true;
  }

  /**
   * Keeps others from changing some keys, there or absent, while a batch is planned for them. For a
   * writer whose batches others have overtaken again and again; costs everybody else a wait.
   *
   * @param tables every table that a key names, at the revision that was planned under
   * @param keys no two the same
   * @param deadline when they are let go of at the latest; the engine asks for a second
   * @return empty if the backend cannot do that
   * @throws io.stillpoint.api.error.TransientException also if others have them until the deadline
   * @throws io.stillpoint.api.error.StaleRevisionException as {@link #read}
   */
  default Optional<KeyLock> lock(
      List<TableRevision> tables, List<ReadKey> keys, Deadline deadline) {
    return Optional.empty();
  }

  /**
   * Writes many entries without expectation, for loads whose owner can repeat them; they keep the
   * write ids that they carry. Entries already there are replaced. Atomic only entry by entry:
   * after any error a part may have been written, and the owner repeats the call or gives the table
   * up. No client may write to the table until its definition was altered after the last load.
   *
   * @throws io.stillpoint.api.error.StaleRevisionException as {@link #read}
   * @throws io.stillpoint.api.error.OutcomeUnknownException if some may have been written
   */
  void load(TableRevision table, int space, List<Entry> entries, Deadline deadline);

  /**
   * Counts a space. May be approximate, may be slow; callers keep the answer for a while.
   *
   * @throws io.stillpoint.api.error.StaleRevisionException as {@link #read}
   */
  SpaceSize measure(TableRevision table, int space, Deadline deadline);

  /** The limits as they are now. Never blocks. */
  Limits limits();

  /** Returns the optional diagnostics facet, never null. Must not block. */
  default Diagnostics diagnostics() {
    return Diagnostics.NONE;
  }

  /**
   * Makes every blocked call return within a second with {@code TransientException}, and every
   * commit's stage complete as transient, or as unknown where it was under way; ends every open
   * snapshot, and refuses later calls. Called once, when the instance leaves service; never blocks
   * itself.
   */
  void abort();
}
