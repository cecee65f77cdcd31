package io.stillpoint.engine.item.read;

import io.stillpoint.protocol.memory.MemoryBudget;
import io.stillpoint.support.concurrent.Stages;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;

/**
 * Shares {@link MemoryBudget#MAX_KEYS_PER_READ} among concurrent reads of several keys. The budget
 * learns the length of an item's JSON only once it has arrived, which is too late if many reads
 * each return many items. Thread-safe.
 *
 * <p>A read's first key is not counted, so no read waits or fails here.
 */
public final class KeyReadLimiter {
  private final AtomicInteger freeKeys = new AtomicInteger(MemoryBudget.MAX_KEYS_PER_READ - 1);

  /**
   * Runs a read, which holds its share until its stage completes.
   *
   * @param read receives the number of keys that it may read at once, from 1 to {@code wanted}
   */
  <T> CompletionStage<T> withKeys(int wanted, IntFunction<CompletionStage<T>> read) {
    int extra = acquireUpTo(wanted - 1);
    return Stages.call(() -> read.apply(1 + extra))
        .whenComplete((result, failure) -> freeKeys.addAndGet(extra));
  }

  private int acquireUpTo(int max) {
    int freeBefore = freeKeys.getAndUpdate(free -> Math.max(0, free - max));
    return Math.min(freeBefore, max);
  }
}
