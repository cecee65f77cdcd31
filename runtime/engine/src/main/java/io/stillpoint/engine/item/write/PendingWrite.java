package io.stillpoint.engine.item.write;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.time.RequestTimer;
import io.stillpoint.engine.time.RequestTimer.Phase;
import io.stillpoint.engine.time.RequestTimer.Span;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One request's atomic writes to distinct items, from their arrival until their result is known.
 * Compared by identity.
 */
final class PendingWrite {
  /** Leased by the request until {@link #result} completes. */
  final StorageEngine storage;

  final List<ItemWrite> writes;
  final List<ReadKey> keys;

  /** The transaction's idempotency token, or null. */
  final @Nullable IdempotencyGuard token;

  /** The most stored items to read before the memory budget covers them. */
  final int keysPerRead;

  final Deadline deadline;

  /**
   * Whether this is a blind write to several items. Such writes cannot conflict with each other.
   */
  final boolean blindMultiItem;

  final CompletableFuture<List<WriteResult>> result = new CompletableFuture<>();

  private final RequestTimer timer;
  private Span span;

  PendingWrite(
      StorageEngine storage,
      List<ItemWrite> writes,
      @Nullable IdempotencyGuard token,
      int keysPerRead,
      Deadline deadline,
      RequestTimer timer) {
    this.timer = timer;
    span = timer.begin(Phase.QUEUE);
    this.storage = storage;
    this.writes = writes;
    this.token = token;
    this.keysPerRead = keysPerRead;
    this.deadline = deadline;
    keys = new ArrayList<>(writes.size());
    boolean blind = true;
    for (ItemWrite write : writes) {
      keys.add(write.address());
      blind &= write.isBlind();
    }
    blindMultiItem = blind && writes.size() > 1;
  }

  /** Ends the wait in the queue, or the last retry, for the request's timer. */
  void endPhase() {
    span.end();
  }

  void beginRetry() {
    span.end();
    span = timer.begin(Phase.RETRY);
  }

  /** Returns whether a later write to the same key can be committed together with this one. */
  boolean combinesWith(PendingWrite later) {
    return isSingle()
        && later.isSingle()
        && storage.equals(later.storage)
        && writes.get(0).table().revision() == later.writes.get(0).table().revision()
        && hasSimilarDeadline(later);
  }

  private boolean isSingle() {
    return writes.size() == 1 && token == null;
  }

  /**
   * A combined write commits by its earliest deadline, so a write that is about to expire must not
   * join fresh ones.
   */
  private boolean hasSimilarDeadline(PendingWrite other) {
    long difference = Math.abs(deadline.nanoTime() - other.deadline.nanoTime());
    return difference <= Math.min(deadline.remainingNanos(), other.deadline.remainingNanos());
  }
}
