package io.stillpoint.engine.item.write;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.error.LimitExceededException;
import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.catalog.TableAccess;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.catalog.TransactionAffinity;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.error.TransactionCanceledException;
import io.stillpoint.protocol.error.TransactionCanceledException.Reason;
import io.stillpoint.protocol.validation.EmptyKeyException;
import io.stillpoint.protocol.validation.KeyValidation;
import io.stillpoint.support.concurrent.Stages;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Executes write transactions, each as one batch on one instance. Thread-safe. */
public final class TransactionWriter {
  private final TableAccess access;
  private final MeteredCommitter committer;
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
      WriteMeter meter,
      TokenSweeper sweeper,
      TransactionAffinity affinity,
      InstantSource clock) {
    this.access = access;
    this.committer = new MeteredCommitter(committer, meter);
    this.sweeper = sweeper;
    this.affinity = affinity;
    this.clock = clock;
  }

  /**
   * Applies all steps or none. Does not block.
   *
   * @return the result, after the commit. Fails with {@link TransactionCanceledException} if a step
   *     is invalid, is throttled, fails its condition or keeps conflicting; with {@link
   *     ServiceException} if the tables are missing, unavailable or on different instances, or the
   *     token was used for another request; or with {@link StorageException}. After {@link
   *     OutcomeUnknownException} the transaction may have been applied
   */
  public CompletionStage<Transaction.Result> write(Transaction transaction, CallContext context) {
    return access.writeTables(
        transaction.tables(),
        context,
        (tables, storage) -> {
          List<ItemWrite> writes = validate(transaction, tables);
          IdempotencyGuard token = guard(context.account(), transaction, tables);
          CompletionStage<Transaction.Result> committed =
              recordAffinity(tables)
                  .thenCompose(recorded -> commit(writes, token, storage, context));
          return Stages.recover(
              committed,
              failure -> {
                if (failure instanceof IdempotencyGuard.AlreadyAppliedException) {
                  IdempotencyGuard used = requireNonNull(token);
                  return used.requireDurable(storage, context.deadline())
                      .thenApply(durable -> used.replay(writes));
                }
                throw translate(failure, writes.size());
              });
        });
  }

  private CompletionStage<Void> recordAffinity(Map<String, TableHandle> tables) {
    if (tables.size() > 1) {
      Set<TableId> ids = new HashSet<>();
      tables.values().forEach(table -> ids.add(table.id()));
      if (affinity.needsRecording(ids)) {
        return CompletableFuture.runAsync(() -> affinity.recordWrite(ids), access.workers());
      }
    }
    return CompletableFuture.completedFuture(null);
  }

  /**
   * Returns the guard for the transaction's token, or null if it has no token or modifies nothing.
   */
  private @Nullable IdempotencyGuard guard(
      String account, Transaction transaction, Map<String, TableHandle> tables) {
    if (transaction.token() == null) {
      return null;
    }
    Map<TableId, TableHandle> modified = new LinkedHashMap<>();
    for (Transaction.Step step : transaction.steps()) {
      TableHandle table = requireNonNull(tables.get(step.table().name()));
      if (step.isWrite() && modified.put(table.id(), table) == null) {
        sweeper.track(account, table.definition().name());
      }
    }
    Instant now = Instant.ofEpochMilli(clock.millis());
    return modified.isEmpty()
        ? null
        : new IdempotencyGuard(account, transaction.token(), List.copyOf(modified.values()), now);
  }

  private static List<ItemWrite> validate(
      Transaction transaction, Map<String, TableHandle> tables) {
    tables.values().forEach(ItemWrite::requireWritable);
    List<ItemWrite> writes = new ArrayList<>();
    for (Transaction.Step step : transaction.steps()) {
      TableHandle table = requireNonNull(tables.get(step.table().name()));
      try {
        ItemWrite write =
            ItemWrite.validated(
                table, step.action(), ItemAction.Context.TRANSACTION, transaction.wantsOld());
        // The token records the sizes of old images, which a blind write learns only after its
        // commit.
        writes.add(
            transaction.wantsOld() && transaction.token() != null ? write.readingFirst() : write);
      } catch (ServiceException e) {
        throw canceled(Map.of(writes.size(), e), transaction.steps().size());
      }
    }
    KeyValidation.checkDistinct(
        writes.stream().map(ItemWrite::address).toList(), KeyValidation.SEVERAL_OPERATIONS);
    return writes;
  }

  /**
   * Commits without reading the token first: the batch expects it to be absent, and a mismatch
   * returns it.
   */
  private CompletionStage<Transaction.Result> commit(
      List<ItemWrite> writes,
      @Nullable IdempotencyGuard token,
      StorageEngine storage,
      CallContext context) {
    return Stages.recover(
        committer
            .writeAll(storage, writes, token, context)
            .<Transaction.Result>thenApply(Transaction.Applied::new),
        failure -> {
          if (token != null
              && (failure instanceof ActionsFailedException
                  || failure instanceof LimitExceededException)) {
            // The request may have failed only because it has already been applied.
            return token
                .requireUnused(storage, context.deadline())
                .thenCompose(_ -> CompletableFuture.failedStage(failure));
          }
          throw failure;
        });
  }

  private static RuntimeException translate(RuntimeException failure, int steps) {
    if (failure instanceof ActionsFailedException failed) {
      return canceled(failed.errors(), steps);
    } else if (failure instanceof WriteConflictException conflict) {
      return TransactionCanceledException.of(
          steps, i -> conflict.involves(i) ? Reason.CONFLICT : Reason.NONE);
    }
    return failure;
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
}
