package io.stillpoint.engine.item.read;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.protocol.memory.MemoryBudget;
import io.stillpoint.support.concurrent.Stages;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Lets the concurrent parts of a batch reserve memory for one response. A reservation serves one
 * thread at a time, so each part gets its own, and hands the bytes over when it ends. Thread-safe.
 */
public final class SharedReservation {
  private final MemoryBudget.Reservation whole;
  private final ReadOffloader offloader;
  private volatile boolean exhausted;

  /** Shares a reservation, which the caller must not use while any part is running. */
  public SharedReservation(MemoryBudget.Reservation whole, ReadOffloader offloader) {
    this.whole = whole;
    this.offloader = offloader;
  }

  /** Runs a task with an empty reservation, and adds what the task leaves in it to the whole. */
  public <T extends @Nullable Object> CompletionStage<T> withPart(
      Function<MemoryBudget.Reservation, CompletionStage<T>> task) {
    MemoryBudget.Reservation part = whole.newPart();
    return Stages.call(() -> task.apply(part)).whenComplete((result, failure) -> absorb(part));
  }

  private synchronized void absorb(MemoryBudget.Reservation part) {
    whole.absorb(part);
  }

  /**
   * Adds room for up to {@code max} items to a part, and yields their number. Once one part has got
   * none, later parts do not wait, because this response may itself hold the memory.
   */
  public CompletionStage<Integer> growForItems(
      MemoryBudget.Reservation part, int max, Deadline deadline) {
    if (exhausted) {
      return Stages.completed(part.tryGrowForItems(max));
    }
    return offloader
        .growForItems(part, max, deadline)
        .thenApply(items -> {
          if (items == 0) {
            exhausted = true;
          }
          return items;
        });
  }
}
