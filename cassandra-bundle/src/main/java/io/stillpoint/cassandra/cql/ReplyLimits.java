package io.stillpoint.cassandra.cql;

import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.support.concurrent.LargeReads;
import io.stillpoint.support.concurrent.LargeReads.TurnNeededException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Discards a large reply as soon as it arrives, unless its call gets a {@linkplain LargeReads
 * turn}. CQL can neither limit a reply by bytes nor omit large values, but a connection decodes
 * only one reply at a time. A limit applies to the {@linkplain Database#read reads} that the
 * calling thread sends. Thread-safe.
 */
public final class ReplyLimits {
  /** Twice the size that a scan aims for. */
  private static final int MAX_SMALL_REPLY_BYTES = 2 << 20;

  /** Says which replies the thread's current call may keep. */
  private static final ThreadLocal<Predicate<AsyncResultSet>> LIMIT = new ThreadLocal<>();

  private final LargeReads largeReads = new LargeReads();

  /** Runs a call. If a reply had to be discarded, waits for a turn and runs the call again. */
  public <T> T call(Deadline deadline, Supplier<T> call) {
    try (LargeReads.Turn turn = largeReads.newTurn(deadline)) {
      AtomicLong received = new AtomicLong();
      try {
        return limited(
            reply ->
                hasSmallRows(reply)
                    || received.addAndGet(bytes(reply)) <= LargeReads.BYTES_PER_CALL
                    || turn.tryTake(),
            call);
      } catch (TurnNeededException e) {
        turn.take();
        return call.get();
      }
    }
  }

  /**
   * Runs work that reads one row for each of several calls, and so cannot take a turn.
   *
   * @throws TurnNeededException if a row is large
   */
  public static void group(Runnable work) {
    limited(
        ReplyLimits::fitsOneCall,
        () -> {
          work.run();
          return null;
        });
  }

  /** Returns the reply to a call that cannot wait, or throws {@link TurnNeededException}. */
  public static AsyncResultSet requireSmall(AsyncResultSet reply) {
    return require(ReplyLimits::fitsOneCall, reply);
  }

  /** Applies the calling thread's limit, if it has one. */
  static CompletableFuture<AsyncResultSet> apply(CompletableFuture<AsyncResultSet> sent) {
    Predicate<AsyncResultSet> limit = LIMIT.get();
    return limit == null ? sent : sent.thenApply(reply -> require(limit, reply));
  }

  private static <T> T limited(Predicate<AsyncResultSet> limit, Supplier<T> work) {
    LIMIT.set(limit);
    try {
      return work.get();
    } finally {
      LIMIT.remove();
    }
  }

  private static AsyncResultSet require(Predicate<AsyncResultSet> limit, AsyncResultSet reply) {
    if (!limit.test(reply)) {
      throw new TurnNeededException();
    }
    return reply;
  }

  private static boolean fitsOneCall(AsyncResultSet reply) {
    return bytes(reply) <= LargeReads.BYTES_PER_CALL;
  }

  private static boolean hasSmallRows(AsyncResultSet reply) {
    long rows = Math.max(1, reply.remaining());
    return bytes(reply) <= Math.min(MAX_SMALL_REPLY_BYTES, rows * LargeReads.SMALL_VALUE_BYTES);
  }

  static int bytes(AsyncResultSet reply) {
    return reply.getExecutionInfo().getResponseSizeInBytes();
  }
}
