package io.stillpoint.engine.testing;

import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.Spaces;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** Makes a backend time out, without the wait, on every call that handles too many entries. */
public final class SlowBackend {
  public static final String TIMEOUT = "The slow backend timed out.";

  /** The most entries that a call can read or write. */
  public volatile int capacity = Integer.MAX_VALUE;

  /** The number of items that loads have written. */
  public final AtomicInteger loadedItems = new AtomicInteger();

  /** The range reads that have timed out. */
  public final List<RangeRequest> failedRanges = new CopyOnWriteArrayList<>();

  /** Returns a view of a backend that has this object's capacity. */
  public TestBackend wrap(TestBackend backend) {
    return backend
        .around(
            "load",
            (arguments, real) -> {
              int entries = ((List<?>) arguments[2]).size();
              if (entries > capacity) {
                throw new OutcomeUnknownException(TIMEOUT);
              }
              loadedItems.addAndGet(arguments[1].equals(Spaces.ITEMS) ? entries : 0);
              return real.get();
            })
        .around(
            "read",
            (arguments, real) -> {
              // A read of one key always succeeds, so that jobs can still read their watermarks.
              require(((List<?>) arguments[1]).size() - 1);
              return real.get();
            })
        .around(
            "commit",
            (arguments, real) -> {
              // An item takes up to two changes, and a watermark takes one.
              require(((Batch) arguments[0]).changes().size() / 2);
              return real.get();
            })
        .around(
            "range",
            (arguments, real) ->
                ((CompletionStage<?>) real.get())
                    .thenApply(page -> {
                      if (((Page) page).entries().size() > capacity) {
                        failedRanges.add((RangeRequest) arguments[0]);
                        throw new TransientException(TIMEOUT);
                      }
                      return page;
                    }));
  }

  private void require(int entries) {
    if (entries > capacity) {
      throw new TransientException(TIMEOUT);
    }
  }
}
