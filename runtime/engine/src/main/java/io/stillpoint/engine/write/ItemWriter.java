package io.stillpoint.engine.write;

import io.stillpoint.api.error.LimitExceededException;
import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.error.UnsupportedException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.catalog.TableAccess;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.engine.model.TableRef;
import io.stillpoint.engine.validation.KeyValidation;
import io.stillpoint.engine.write.ItemAction.Context;
import io.stillpoint.support.concurrent.Stages;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/** Executes single-item writes and non-transactional batches. Thread-safe. */
public final class ItemWriter {
  /** The actions of a batch that target one table. */
  public record TableBatch(TableRef table, List<ItemAction> actions) {}

  /**
   * The result of a {@link TableBatch}.
   *
   * @param unprocessed the actions that were not applied and can be retried
   */
  public record BatchResult(
      TableRef table, List<WriteResult> applied, List<ItemAction> unprocessed) {}

  private final TableAccess access;
  private final WriteCommitter committer;

  public ItemWriter(TableAccess access, WriteCommitter committer) {
    this.access = access;
    this.committer = committer;
  }

  /**
   * Applies one action and waits for the commit.
   *
   * @param wantsOld whether to return the old image even if the action is blind
   * @throws ServiceException if the action is invalid, its condition fails, or the table is missing
   *     or unavailable; nothing was written
   * @throws StorageException if the backend fails; after {@link OutcomeUnknownException} the write
   *     may have been applied
   */
  public CompletionStage<WriteResult> write(
      String account, TableRef ref, ItemAction action, boolean wantsOld, Deadline deadline) {
    return access.withTable(
        account,
        ref,
        deadline,
        (table, storage) -> {
          ItemWrite write = ItemWrite.validated(table, action, Context.SINGLE, wantsOld);
          return Stages.offload(
              access.workers(), () -> commit(storage, List.of(write), deadline).get(0));
        });
  }

  /**
   * Validates all actions, then applies them table by table. A retryable failure leaves actions
   * unprocessed, and is thrown only if no action was applied. Other failures are thrown at once and
   * do not undo earlier writes.
   *
   * @return one result per batch, in order
   */
  public CompletionStage<List<BatchResult>> writeBatch(
      String account, List<TableBatch> batches, boolean wantsOld, Deadline deadline) {
    return Stages.offload(access.workers(), () -> writeAll(account, batches, wantsOld, deadline));
  }

  private List<BatchResult> writeAll(
      String account, List<TableBatch> batches, boolean wantsOld, Deadline deadline) {
    for (TableBatch batch : batches) {
      Stages.await(
          access.validate(
              account,
              batch.table(),
              deadline,
              table -> validate(table, batch.actions(), wantsOld)));
    }
    List<BatchResult> results = new ArrayList<>();
    RuntimeException failure = null;
    for (TableBatch batch : batches) {
      BatchResult result = new BatchResult(batch.table(), new ArrayList<>(), new ArrayList<>());
      failure = writeGroup(account, batch.actions(), wantsOld, result, deadline);
      results.add(result);
    }
    if (failure != null && results.stream().allMatch(result -> result.applied().isEmpty())) {
      throw failure;
    }
    return results;
  }

  /**
   * Writes actions in one commit, or one by one if the backend rejects them as a batch, and adds
   * them to {@code result}.
   *
   * @return the retryable failure of the last commit, or null if that commit succeeded
   */
  private RuntimeException writeGroup(
      String account,
      List<ItemAction> actions,
      boolean wantsOld,
      BatchResult result,
      Deadline deadline) {
    RuntimeException failure = null;
    try {
      BiFunction<TableHandle, StorageEngine, List<WriteResult>> write =
          (table, storage) -> commit(storage, validate(table, actions, wantsOld), deadline);
      result.applied().addAll(access.withTableBlocking(account, result.table(), deadline, write));
    } catch (LimitExceededException | UnsupportedException e) {
      if (actions.size() == 1) {
        throw e;
      }
      for (ItemAction action : actions) {
        failure = writeGroup(account, List.of(action), wantsOld, result, deadline);
      }
    } catch (TransientException | ServiceException e) {
      if (e instanceof ServiceException error && !error.isRetryable()) {
        throw e;
      }
      result.unprocessed().addAll(actions);
      failure = e;
    }
    return failure;
  }

  private static List<ItemWrite> validate(
      TableHandle table, List<ItemAction> actions, boolean wantsOld) {
    List<ItemWrite> writes = new ArrayList<>();
    actions.forEach(
        action -> writes.add(ItemWrite.validated(table, action, Context.BATCH, wantsOld)));
    KeyValidation.checkDistinct(
        writes.stream().map(ItemWrite::key).toList(), KeyValidation.DUPLICATE_KEYS);
    return writes;
  }

  private List<WriteResult> commit(
      StorageEngine storage, List<ItemWrite> writes, Deadline deadline) {
    try {
      return committer.write(storage, writes, null, deadline);
    } catch (ActionsFailedException e) {
      throw e.first();
    }
  }
}
