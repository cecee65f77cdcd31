package io.stillpoint.http.server;

import io.netty.buffer.ByteBuf;
import io.stillpoint.api.bytes.Bytes;
import java.util.Arrays;

/**
 * Buffers a request body. Memory is reserved as bytes arrive, so a client cannot exhaust the budget
 * by declaring a large Content-Length and sending nothing.
 */
final class BodyBuffer {
  /** A Content-Length up to this size is allocated in one step, which avoids copies. */
  private static final int PREALLOCATION_LIMIT = 64 * 1024;

  /**
   * A larger body may not use the last quarter of the budget while it is incomplete. Its signature
   * cannot be verified yet, and stalled uploads must leave room for other requests.
   */
  private static final int SMALL_BODY_BYTES = 4 * 1024;

  private static final byte[] NONE = {};

  private byte[] array = NONE;
  private int length;

  /** Returns the number of bytes received. */
  int length() {
    return length;
  }

  /** Returns the number of bytes reserved from the budget. */
  int reservedBytes() {
    return array.length;
  }

  /**
   * Appends a chunk, or returns false and changes nothing if the budget is exhausted.
   *
   * @param last whether this is the final chunk
   * @param contentLength the declared length, or -1 if there is none
   */
  boolean append(
      ByteBuf content, boolean last, long contentLength, QueueBudget budget, long limit) {
    int chunkBytes = content.readableBytes();
    if (chunkBytes == 0) {
      return true;
    }
    int needed = length + chunkBytes;
    if (needed > array.length) {
      int capacity = last ? needed : Math.max(2 * needed, 1024);
      if (contentLength >= needed) {
        capacity =
            (int)
                (contentLength <= PREALLOCATION_LIMIT
                    ? contentLength
                    : Math.min(capacity, contentLength));
      }
      long usable = last || capacity <= SMALL_BODY_BYTES ? limit : limit - limit / 4;
      if (!budget.tryReserveBytes(capacity - array.length, usable)) {
        return false;
      }
      array = length == 0 ? new byte[capacity] : Arrays.copyOf(array, capacity);
    }
    content.readBytes(array, length, chunkBytes);
    length = needed;
    return true;
  }

  /** Returns the body. The caller takes ownership of the underlying array. */
  Bytes bytes() {
    return Bytes.wrap(length == array.length ? array : Arrays.copyOf(array, length));
  }
}
