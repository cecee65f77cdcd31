package io.stillpoint.bench.baseline;

import java.io.IOException;
import java.util.function.Consumer;

/** Reads or writes rows asynchronously through plain JDBC, for use as a baseline. Thread-safe. */
public interface RowStore extends AutoCloseable {
  /**
   * Queues a put or a get, depending on how the store was created.
   *
   * @param callback receives the response body on one of the store's threads and must not block
   */
  void submit(int key, Consumer<byte[]> callback);

  /** Reports a database error from an earlier request, whose callback will never run. */
  void throwIfFailed() throws IOException;

  /** Stops the store's threads. Callers must have stopped submitting requests. */
  @Override
  void close() throws IOException;
}
