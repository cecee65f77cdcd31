package io.stillpoint.engine.item.write;

import io.stillpoint.api.error.LimitExceededException;
import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.error.UnsupportedException;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.backend.FanOut;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.catalog.TableAccess;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.item.write.ItemAction.Context;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.memory.MemoryBudget;
import io.stillpoint.protocol.model.TableRef;
import io.stillpoint.protocol.validation.KeyValidation;
import io.stillpoint.support.concurrent.Stages;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Executes single-item writes and non-transactional batches. Thread-safe and never blocks. Stages
 * may complete on a backend thread.
 */
public final class ItemWriter {
  /** The actions of a batch that target one table. */
  public record TableBatch(TableRef table, List<ItemAction> actions) {}

  /**
   * The result of a {@link TableBatch}.
   *
   * @param applied has no old images, because no memory budget covers them after their commit
   * @param unprocessed the actions that were not applied and can be retried
   */
  public record BatchResult(
      TableRef table, List<WriteResult> applied, List<ItemAction> unprocessed) {}

  private final TableAccess access;
  private final MeteredCommitter committer;
  private final FanOut fanOut;

  /** Creates a writer for background work, which consumes no capacity. */
  public ItemWriter(TableAccess access, WriteCommitter committer) {
    this(access, committer, WriteMeter.NONE, new FanOut());
  }

  public ItemWriter(TableAccess access, WriteCommitter committer, WriteMeter meter, FanOut fanOut) {
    this.fanOut = fanOut;
    this.access = access;
    this.committer = new MeteredCommitter(committer, meter);
  }

  /**
   * Applies one action.
   *
   * @param wantsOld whether to return the old image even if the action is blind
   * @return the result, after the commit. Fails with {@link ServiceException}, having written
   *     nothing, if the action is invalid, its condition fails, or the table is missing or
   *     unavailable. Fails with {@link StorageException} if the backend fails; after {@link
   *     OutcomeUnknownException} the write may have been applied
   */
  public CompletionStage<WriteResult> write(
      TableRef ref, ItemAction action, boolean wantsOld, CallContext context) {
    return access.writeTable(
        ref,
        context,
        (table, storage) -> {
          ItemWrite write = ItemWrite.validated(table, action, Context.SINGLE, wantsOld);
          return commit(storage, List.of(write), /* keysPerRead= */ 1, context)
              .thenApply(results -> results.get(0));
        });
  }

  /**
   * Validates all actions, then applies those of each table, concurrently. Throttling or a
   * retryable failure leaves actions unprocessed, and fails the stage only if no action was
   * applied. Other failures fail it once no write is under way, and undo nothing.
   *
   * @param onApplied receives each applied write with its old image, on several threads at once
   * @return one result per batch, in order
   */
  public CompletionStage<List<BatchResult>> writeBatch(
      List<TableBatch> batches,
      boolean wantsOld,
      BiConsumer<TableRef, WriteResult> onApplied,
      CallContext context) {
    int totalActions = batches.stream().mapToInt(batch -> batch.actions().size()).sum();
    BatchWrite write = new BatchWrite(totalActions, wantsOld, onApplied, context);
    // Applying a table's actions validates them, which is early enough if there is only one table.
    List<TableBatch> validatedFirst = batches.size() == 1 ? List.of() : batches;
    return fanOut
        .map(
            validatedFirst,
            batch ->
                access.validate(
                    batch.table(), context, table -> validate(table, batch.actions(), wantsOld)))
        .thenCompose(valid -> fanOut.map(batches, write::apply))
        .thenApply(write::requireProgress);
  }

  /** One call of {@link #writeBatch}. */
  private final class BatchWrite {
    private final int totalActions;
    private final boolean wantsOld;
    private final BiConsumer<TableRef, WriteResult> onApplied;
    private final CallContext context;
    private volatile @Nullable RuntimeException lastRefusal;

    BatchWrite(
        int totalActions,
        boolean wantsOld,
        BiConsumer<TableRef, WriteResult> onApplied,
        CallContext context) {
      this.totalActions = totalActions;
      this.wantsOld = wantsOld;
      this.onApplied = onApplied;
      this.context = context;
    }

    CompletionStage<BatchResult> apply(TableBatch batch) {
      BatchResult result = new BatchResult(batch.table(), new ArrayList<>(), new ArrayList<>());
      return apply(batch.actions(), result).thenApply(done -> result);
    }

    /**
     * Writes actions in one commit, or one by one if the backend rejects them as a batch, and adds
     * them to {@code result}.
     */
    private CompletionStage<Void> apply(List<ItemAction> actions, BatchResult result) {
      // Together, the tables read no more old items at once than one table may.
      int keysPerRead =
          Math.max(1, MemoryBudget.MAX_KEYS_PER_READ * actions.size() / Math.max(1, totalActions));
      CompletionStage<List<WriteResult>> committed =
          access.writeTable(
              result.table(),
              context,
              (table, storage) ->
                  commit(storage, validate(table, actions, wantsOld), keysPerRead, context));
      return Stages.recover(
          committed.thenAccept(applied -> {
            for (WriteResult write : applied) {
              onApplied.accept(result.table(), write);
              result.applied().add(write.withoutOldImage());
            }
            result.unprocessed().addAll(actions.subList(applied.size(), actions.size()));
          }),
          failure -> {
            if (actions.size() > 1
                && (failure instanceof LimitExceededException
                    || failure instanceof UnsupportedException)) {
              return Stages.inOrder(actions, action -> apply(List.of(action), result))
                  .thenApply(done -> null);
            } else if (leavesUnprocessed(failure)) {
              result.unprocessed().addAll(actions);
              lastRefusal = failure;
              return CompletableFuture.completedFuture(null);
            }
            throw failure;
          });
    }

    /**
     * A denial arrives here only if a cached definition was stale. Other tables may be written by
     * then, and the client takes AccessDenied to mean that none was.
     */
    private static boolean leavesUnprocessed(RuntimeException failure) {
      return failure instanceof TransientException
          || (failure instanceof ServiceException error
              && (error.isRetryable() || error.type() == ErrorType.ACCESS_DENIED));
    }

    List<BatchResult> requireProgress(List<BatchResult> results) {
      if (lastRefusal != null && results.stream().allMatch(result -> result.applied().isEmpty())) {
        throw lastRefusal;
      }
      return results;
    }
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

  private CompletionStage<List<WriteResult>> commit(
      StorageEngine storage, List<ItemWrite> writes, int keysPerRead, CallContext context) {
    return Stages.recover(
        committer.writePrefix(storage, writes, keysPerRead, context),
        failure -> {
          throw failure instanceof ActionsFailedException failed ? failed.first() : failure;
        });
  }
}
