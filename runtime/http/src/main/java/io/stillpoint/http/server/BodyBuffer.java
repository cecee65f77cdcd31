package io.stillpoint.http.server;

import io.netty.buffer.ByteBuf;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.listener.Client;
import java.util.Arrays;

/**
 * Buffers a request body. Memory is reserved as bytes arrive, so a client cannot exhaust the budget
 * by declaring a large Content-Length and sending nothing.
 *
 * <p>The signature cannot be verified before the last byte, so until then any event loop may {@link
 * #drop} the body to make room for another.
 */
final class BodyBuffer {
  /** A Content-Length up to this size is allocated in one step, which avoids copies. */
  private static final int PREALLOCATION_LIMIT = 64 * 1024;

  private static final byte[] NONE = {};

  final Client client;
  final String address;
  private final QueueBudget budget;
  private volatile byte[] array = NONE;
  private int length;

  /** Whether the body is complete or dropped. */
  private boolean closed;

  BodyBuffer(QueueBudget budget, Client client, String address) {
    this.budget = budget;
    this.client = client;
    this.address = address;
  }

  /** Returns the number of bytes reserved from the budget. */
  int reservedBytes() {
    return array.length;
  }

  /**
   * Appends a chunk, or returns false if the budget is exhausted or the body was dropped.
   *
   * @param last whether this is the final chunk
   * @param contentLength the declared length, or -1 if there is none
   */
  boolean append(ByteBuf content, boolean last, long contentLength, long limit) {
    int chunkBytes = content.readableBytes();
    int growth = growthFor(chunkBytes, last, contentLength);
    // Without the lock, because reserving may drop other bodies.
    if (growth > 0 && !budget.tryReserve(this, growth, limit)) {
      return false;
    }
    synchronized (this) {
      if (closed) {
        budget.addBytes(-growth);
        return false;
      }
      if (growth > 0) {
        array = Arrays.copyOf(array, array.length + growth);
      }
      content.readBytes(array, length, chunkBytes);
      length += chunkBytes;
      closed = last;
      budget.setUnfinished(this, !last);
    }
    client.onBody(chunkBytes);
    return true;
  }

  private synchronized int growthFor(int chunkBytes, boolean last, long contentLength) {
    int needed = length + chunkBytes;
    if (closed || needed <= array.length) {
      return 0;
    }
    long capacity = last ? needed : Math.max(2L * needed, 1024);
    if (contentLength >= needed) {
      capacity =
          contentLength <= PREALLOCATION_LIMIT ? contentLength : Math.min(capacity, contentLength);
    }
    return (int) capacity - array.length;
  }

  /** Frees an unfinished body. Returns false if it is complete or was already dropped. */
  synchronized boolean drop() {
    if (closed) {
      return false;
    }
    closed = true;
    budget.setUnfinished(this, false);
    budget.addBytes(-array.length);
    array = NONE;
    length = 0;
    return true;
  }

  /** Returns the body. The caller takes ownership of the underlying array. */
  synchronized Bytes bytes() {
    return Bytes.wrap(length == array.length ? array : Arrays.copyOf(array, length));
  }
}
