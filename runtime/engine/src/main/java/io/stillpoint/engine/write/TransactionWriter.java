package io.stillpoint.engine.write;

import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.catalog.TableAccess;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.catalog.TransactionAffinity;
import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.engine.error.TransactionCanceledException;
import io.stillpoint.engine.error.TransactionCanceledException.Reason;
import io.stillpoint.engine.model.StoredItem;
import io.stillpoint.engine.validation.EmptyKeyException;
import io.stillpoint.engine.validation.KeyValidation;
import io.stillpoint.support.concurrent.Stages;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/** Executes write transactions, each as one batch on one instance. Thread-safe. */
public final class TransactionWriter {
  private final TableAccess access;
  private final WriteCommitter committer;
  private final TokenSweeper sweeper;
  private final TransactionAffinity affinity;
  private final InstantSource clock;

  /**
   * Creates a writer.
   *
   * @param affinity records which tables share transactions, so that a swap keeps them together
   * @param clock timestamps idempotency tokens
   */
  public TransactionWriter(
      TableAccess access,
      WriteCommitter committer,
      TokenSweeper sweeper,
      TransactionAffinity affinity,
      InstantSource clock) {
    this.access = access;
    this.committer = committer;
    this.sweeper = sweeper;
    this.affinity = affinity;
    this.clock = clock;
  }

  /**
   * Applies all steps or none, and waits for the commit.
   *
   * @throws TransactionCanceledException if a step is invalid, fails its condition or keeps
   *     conflicting
   * @throws ServiceException if the tables are missing, unavailable or on different instances, or
   *     the token was used for another request
   * @throws StorageException if the backend fails; after {@link OutcomeUnknownException} the
   *     transaction may have been applied
   */
  public CompletionStage<Transaction.Result> write(
      String account, Transaction transaction, Deadline deadline) {
    return access.withTables(
        account,
        transaction.tables(),
        deadline,
        (tables, storage) ->
            Stages.offload(
                access.workers(), () -> write(account, transaction, tables, storage, deadline)));
  }

  private Transaction.Result write(
      String account,
      Transaction transaction,
      Map<String, TableHandle> tables,
      StorageEngine storage,
      Deadline deadline) {
    List<ItemWrite> writes = validate(transaction, tables);
    if (tables.size() > 1) {
      affinity.recordWrite(
          tables.values().stream().map(TableHandle::id).collect(Collectors.toSet()));
    }
    List<TableHandle> modified =
        transaction.steps().stream()
            .filter(Transaction.Step::isWrite)
            .map(step -> tables.get(step.table().name()))
            .distinct()
            .toList();
    if (transaction.token() == null || modified.isEmpty()) {
      return commit(writes, null, storage, deadline);
    }
    Instant now = Instant.ofEpochMilli(clock.millis());
    IdempotencyGuard token =
        new IdempotencyGuard(account, transaction.token(), transaction.digest(), modified, now);
    try {
      token.requireUnused(storage, deadline);
      modified.forEach(table -> sweeper.track(account, table.definition().name()));
      return commit(writes, token, storage, deadline);
    } catch (IdempotencyGuard.AlreadyAppliedException e) {
      token.requireDurable(storage, deadline);
      return new Transaction.Result(
          true, transaction.wantsOld() ? readCurrent(writes, storage, deadline) : List.of());
    }
  }

  private static List<ItemWrite> validate(
      Transaction transaction, Map<String, TableHandle> tables) {
    List<ItemWrite> writes = new ArrayList<>();
    for (Transaction.Step step : transaction.steps()) {
      TableHandle table = tables.get(step.table().name());
      try {
        writes.add(
            ItemWrite.validated(
                table, step.action(), ItemAction.Context.TRANSACTION, transaction.wantsOld()));
      } catch (ServiceException e) {
        throw canceled(Map.of(writes.size(), e), transaction.steps().size());
      }
    }
    KeyValidation.checkDistinct(
        writes.stream().map(ItemWrite::address).toList(), KeyValidation.SEVERAL_OPERATIONS);
    return writes;
  }

  private Transaction.Result commit(
      List<ItemWrite> writes, IdempotencyGuard token, StorageEngine storage, Deadline deadline) {
    try {
      return new Transaction.Result(false, committer.write(storage, writes, token, deadline));
    } catch (ActionsFailedException e) {
      if (token != null) {
        // The conditions may have failed because a concurrent retry of this request was applied.
        token.requireUnused(storage, deadline);
      }
      throw canceled(e.errors(), writes.size());
    } catch (WriteConflictException e) {
      throw TransactionCanceledException.of(
          writes.size(), i -> e.involves(i) ? Reason.CONFLICT : Reason.NONE);
    }
  }

  /**
   * Builds the error for failed steps. DynamoDB reports an empty key as a plain validation error.
   */
  private static ServiceException canceled(Map<Integer, ServiceException> errors, int steps) {
    return errors.values().stream()
        .filter(EmptyKeyException.class::isInstance)
        .findFirst()
        .orElseGet(() -> TransactionCanceledException.of(steps, i -> Reason.of(errors.get(i))));
  }

  private static List<WriteResult> readCurrent(
      List<ItemWrite> writes, StorageEngine storage, Deadline deadline) {
    Iterator<Entry> entries = WriteCommitter.read(storage, writes, deadline).iterator();
    List<WriteResult> results = new ArrayList<>();
    for (ItemWrite write : writes) {
      StoredItem item = StoredItem.of(entries.next());
      Effect unchanged = new Effect(Change.Kind.CHECK, item, null);
      results.add(new WriteResult(write.table(), write.key(), item, unchanged));
    }
    return results;
  }
}
