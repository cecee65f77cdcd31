package io.stillpoint.engine.item.read;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.protocol.memory.MemoryBudget;
import io.stillpoint.support.concurrent.Stages;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Moves a read to a worker while it waits for memory. Otherwise a read stays on network and backend
 * threads, which other requests share. Thread-safe.
 */
public record ReadOffloader(Executor workers) {

  /** Calls {@link MemoryBudget.Reservation#growForItems} without blocking. */
  CompletionStage<Integer> growForItems(
      MemoryBudget.Reservation memory, int max, Deadline deadline) {
    int items = memory.tryGrowForItems(max);
    return memory.bytes() > 0
        ? Stages.completed(items)
        : Stages.offload(workers, () -> memory.growForItems(max, deadline));
  }

  /** Calls {@link MemoryBudget.Reservation#reserveInitial} without blocking. */
  CompletionStage<Void> reservePage(MemoryBudget.Reservation memory, Deadline deadline) {
    return memory.tryReserveInitial(PageBounds.MAX_PAGE_BYTES)
        ? CompletableFuture.completedFuture(null)
        : CompletableFuture.runAsync(
            () -> memory.reserveInitial(PageBounds.MAX_PAGE_BYTES, deadline), workers);
  }

  static long storedBytes(List<Entry> entries) {
    long bytes = 0;
    for (Entry entry : entries) {
      bytes += entry == null ? 0 : entry.value().length();
    }
    return bytes;
  }
}
