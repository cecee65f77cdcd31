package io.stillpoint.postgres.storage;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.support.concurrent.BlockingCalls;
import io.stillpoint.support.concurrent.RequestBatcher;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A read that waits for its group.
 *
 * @param <Q> the type of the query
 * @param <R> the type of the result
 */
record PendingRead<Q, R>(
    Object groupKey, Q query, long bytes, Deadline deadline, CompletableFuture<R> result)
    implements RequestBatcher.Request {
  PendingRead(Object groupKey, Q query, long bytes, Deadline deadline) {
    this(groupKey, query, bytes, deadline, new CompletableFuture<>());
  }

  /** Returns a unique object, because reads never conflict. */
  @Override
  public Object conflictKey() {
    return new Object();
  }

  @Override
  public void expire() {
    fail(new TransientException("the deadline expired before the read started"));
  }

  @Override
  public void fail(Throwable cause) {
    result.completeExceptionally(cause);
  }

  /** Runs the read outside its group. */
  void runAlone(BlockingCalls calls, Supplier<R> read) {
    var _ =
        calls
            .submit(deadline, read)
            .whenComplete((value, failure) -> {
              if (failure == null) {
                result.complete(value);
              } else {
                fail(failure);
              }
            });
  }
}
