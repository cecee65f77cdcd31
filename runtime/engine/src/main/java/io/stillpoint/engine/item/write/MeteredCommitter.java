package io.stillpoint.engine.item.write;

import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.memory.MemoryBudget;
import io.stillpoint.support.concurrent.Stages;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Commits writes as far as a {@link WriteMeter} admits them. A throttled write fails like one whose
 * condition is false, with {@link ActionsFailedException}. Thread-safe.
 */
record MeteredCommitter(WriteCommitter committer, WriteMeter meter) {
  /** Commits the writes that precede the first throttled one, and fails if there are none. */
  CompletionStage<List<WriteResult>> writePrefix(
      StorageEngine storage, List<ItemWrite> writes, int keysPerRead, CallContext context) {
    List<ItemWrite> admitted = new ArrayList<>(writes.size());
    for (ItemWrite write : writes) {
      ServiceException error = meter.check(write.table(), write.action());
      if (error != null) {
        if (admitted.isEmpty()) {
          return failed(new TreeMap<>(Map.of(0, error)));
        }
        break;
      }
      admitted.add(reserve(write, false));
    }
    return commit(storage, admitted, false, null, keysPerRead, context);
  }

  /** Commits all writes of a transaction, or none if one is throttled. */
  CompletionStage<List<WriteResult>> writeAll(
      StorageEngine storage,
      List<ItemWrite> writes,
      @Nullable IdempotencyGuard token,
      CallContext context) {
    SortedMap<Integer, ServiceException> errors = new TreeMap<>();
    for (int i = 0; i < writes.size(); i++) {
      ServiceException error = meter.check(writes.get(i).table(), writes.get(i).action());
      if (error != null) {
        errors.put(i, error);
      }
    }
    return errors.isEmpty()
        ? commit(
            storage,
            writes.stream().map(write -> reserve(write, true)).toList(),
            true,
            token,
            MemoryBudget.MAX_KEYS_PER_READ,
            context)
        : failed(errors);
  }

  private static CompletionStage<List<WriteResult>> failed(
      SortedMap<Integer, ServiceException> errors) {
    return CompletableFuture.failedFuture(new ActionsFailedException(errors));
  }

  private ItemWrite reserve(ItemWrite write, boolean transactional) {
    meter.reserve(write.table(), write.action(), transactional);
    return meter.needsOldImage(write.table())
        ? new ItemWrite(write.table(), write.key(), write.action(), true, write.isBlind())
        : write;
  }

  private CompletionStage<List<WriteResult>> commit(
      StorageEngine storage,
      List<ItemWrite> writes,
      boolean transactional,
      @Nullable IdempotencyGuard token,
      int keysPerRead,
      CallContext context) {
    return committer
        .write(storage, writes, token, keysPerRead, context)
        .whenComplete((results, thrown) -> {
          Throwable failure = Stages.unwrap(thrown);
          boolean chargeable =
              failure == null
                  || failure instanceof ActionsFailedException
                  || failure instanceof OutcomeUnknownException;
          for (int i = 0; i < writes.size(); i++) {
            ItemWrite write = writes.get(i);
            if (chargeable) {
              meter.charge(
                  write.table(),
                  write.action(),
                  transactional,
                  failure == null ? results.get(i) : null);
            } else {
              meter.refund(write.table(), write.action(), transactional);
            }
          }
        });
  }
}
