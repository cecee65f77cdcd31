package io.stillpoint.protocol.memory;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Limits the heap that in-flight requests or responses use in total, so that heavy load cannot
 * exhaust it (DDB-10). Thread-safe.
 *
 * <p>When memory is short, a page ends early, a batch returns unprocessed keys, or the request
 * fails with 503. An empty reservation waits briefly for memory, in arrival order. A reservation
 * that holds memory never waits, which rules out deadlock. An empty {@linkplain Reservation#newPart
 * part} can wait while other parts of its response hold memory; the timeout ends that wait.
 */
public final class MemoryBudget {
  /** Maximum item size (Developer Guide, "Quotas"). */
  public static final long MAX_ITEM_BYTES = 400 * 1024;

  /**
   * The most keys to read from a backend at once. Such a read has no byte limit, an item's JSON can
   * have 4 MB, and removing its checksum copies it. So this many fill at most a quarter of the
   * heap.
   */
  public static final int MAX_KEYS_PER_READ =
      (int) Math.max(1, Math.min(1_000, Runtime.getRuntime().maxMemory() / (32 << 20)));

  /** Enough for the largest string or binary item, which a request may hold without reserving. */
  private static final long UNCOVERED_BYTES = MAX_ITEM_BYTES * 3 / 2;

  /** Responses get a smaller share because each exists in several copies while it is built. */
  private static final int RESPONSE_HEAP_DIVISOR = 8;

  /** Requests are charged their estimated heap use after parsing. */
  private static final int REQUEST_HEAP_DIVISOR = 4;

  /** The smallest reservation with which a page starts. */
  private static final long MIN_PAGE_BYTES = 64 * 1024;

  /** A page starts with 1/64 of the free memory, so that many small pages fit at once. */
  private static final int INITIAL_PAGE_DIVISOR = 64;

  /** Short, because a waiting request holds a bulkhead permit that small requests could use. */
  private static final Duration MAX_WAIT = Duration.ofMillis(500);

  /** A budget whose reservations cannot grow. */
  public static final MemoryBudget NONE = new MemoryBudget("Requests", 0, null);

  private final String label;
  private final long capacity;
  private final AtomicLong reserved = new AtomicLong();

  /** Orders the waiters: the holder is the next to receive freed memory. */
  private final Semaphore queueHead = new Semaphore(1, true);

  /** The budget of which this one is an account's share, or null. */
  private final @Nullable MemoryBudget whole;

  private final Object freed;

  private MemoryBudget(String label, long capacity, @Nullable MemoryBudget whole) {
    this.label = label;
    this.capacity = capacity;
    this.whole = whole;
    freed = whole == null ? new Object() : whole.freed;
  }

  /**
   * Creates a budget for responses, which count from the first read until the last byte is sent.
   *
   * @param capacity in bytes
   */
  public static MemoryBudget forResponses(long capacity) {
    return new MemoryBudget("Responses", capacity, null);
  }

  /** Creates a response budget of one eighth of the maximum heap. */
  public static MemoryBudget forResponses() {
    return forResponses(Runtime.getRuntime().maxMemory() / RESPONSE_HEAP_DIVISOR);
  }

  /**
   * Creates a budget for requests, which count from parsing until their response is ready.
   *
   * @param capacity in bytes
   */
  public static MemoryBudget forRequests(long capacity) {
    return new MemoryBudget("Requests", capacity, null);
  }

  /** Creates a request budget of one quarter of the maximum heap. */
  public static MemoryBudget forRequests() {
    return forRequests(Runtime.getRuntime().maxMemory() / REQUEST_HEAP_DIVISOR);
  }

  /**
   * Creates a budget of one quarter of the maximum heap for the items that writes read and store.
   */
  public static MemoryBudget forWrites() {
    return new MemoryBudget(
        "Writes", Runtime.getRuntime().maxMemory() / REQUEST_HEAP_DIVISOR, null);
  }

  /**
   * Returns a budget of this size for each account. All accounts together get only an eighth more,
   * which is thus left for the others while one account uses up its own.
   */
  public Function<String, MemoryBudget> byAccount() {
    MemoryBudget all = new MemoryBudget(label, capacity + capacity / 8, null);
    Map<String, MemoryBudget> shares = new ConcurrentHashMap<>();
    return account ->
        shares.computeIfAbsent(account, first -> new MemoryBudget(label, capacity, all));
  }

  /** Returns an empty reservation for one request or response. */
  public Reservation newReservation() {
    return new Reservation();
  }

  /** Returns the number of bytes currently reserved. */
  public long reserved() {
    return reserved.get();
  }

  private boolean tryAcquire(long bytes) {
    return acquireBetween(bytes, bytes) == bytes;
  }

  /**
   * Acquires as many free bytes as possible up to {@code max}, or none if fewer than {@code min}
   * are free.
   */
  private long acquireBetween(long min, long max) {
    // Never overshoot and roll back: a concurrent request could be rejected in between.
    long current;
    long granted;
    do {
      current = reserved.get();
      granted = Math.min(max, capacity - current);
      if (granted < min) {
        return 0;
      }
    } while (!reserved.compareAndSet(current, current + granted));
    if (whole == null) {
      return granted;
    }
    long confirmed = whole.acquireBetween(min, granted);
    reserved.addAndGet(confirmed - granted);
    return confirmed;
  }

  /**
   * Acquires bytes after earlier waiters have been served. Returns false on timeout or interrupt.
   */
  private boolean acquire(long bytes, Deadline deadline) {
    if (queueHead.availablePermits() > 0 && tryAcquire(bytes)) {
      return true;
    }
    long end = System.nanoTime() + Math.min(MAX_WAIT.toNanos(), deadline.remainingNanos());
    try {
      if (queueHead.tryAcquire(end - System.nanoTime(), TimeUnit.NANOSECONDS)) {
        try {
          return awaitFreed(bytes, end);
        } finally {
          queueHead.release();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return false;
  }

  private boolean awaitFreed(long bytes, long end) throws InterruptedException {
    synchronized (freed) {
      while (!tryAcquire(bytes)) {
        long remaining = end - System.nanoTime();
        if (remaining <= 0) {
          return false;
        }
        TimeUnit.NANOSECONDS.timedWait(freed, remaining);
      }
      return true;
    }
  }

  private ServiceException exhaustedError() {
    if (whole != null && whole.capacity - whole.reserved() < capacity - reserved()) {
      return whole.exhaustedError();
    }
    return new ServiceException(
        ErrorType.SERVICE_UNAVAILABLE,
        label
            + " in flight are using "
            + (reserved.get() >> 10)
            + " of the "
            + (capacity >> 10)
            + " KB of memory available to them. Send the request again, or give the server a "
            + "larger heap.");
  }

  /** The ValidationException for a request that needs more than the whole budget. */
  public static final class TooLargeException extends ServiceException {
    private static final long serialVersionUID = 1L;

    private TooLargeException(long capacity) {
      super(
          ErrorType.VALIDATION,
          "Parsing the request needs more than the "
              + (capacity >> 10)
              + " KB of memory available to requests. Send fewer values at once, or give the "
              + "server a larger heap.");
    }
  }

  /**
   * The part of the budget held by one request or response. One thread uses it at a time, and its
   * last user closes it.
   */
  public final class Reservation implements AutoCloseable {
    private long bytes;

    private Reservation() {}

    public long bytes() {
      return bytes;
    }

    /**
     * Replaces this reservation with a small share of the free memory, to start a page. May wait.
     *
     * @param max the most bytes that the page can need
     * @throws ServiceException SERVICE_UNAVAILABLE if the budget is exhausted
     */
    public void reserveInitial(long max, Deadline deadline) {
      // Try before queuing, so that a waiter that needs a lot does not delay a small page.
      if (tryReserveInitial(max)) {
        return;
      }
      long min = Math.min(max, MIN_PAGE_BYTES);
      if (!acquire(min, deadline) && !tryAcquire(min)) {
        throw exhaustedError();
      }
      startPage(min, max);
    }

    /** Like {@link #reserveInitial}, but returns false instead of waiting. */
    public boolean tryReserveInitial(long max) {
      close();
      long min = Math.min(max, MIN_PAGE_BYTES);
      if (!tryAcquire(min)) {
        return false;
      }
      startPage(min, max);
      return true;
    }

    private void startPage(long min, long max) {
      bytes = min;
      growUpTo(Math.min(max - min, (capacity - reserved.get()) / INITIAL_PAGE_DIVISOR));
    }

    /** Adds as many free bytes as possible, up to {@code max}, without waiting. */
    public void growUpTo(long max) {
      bytes += acquireBetween(1, max);
    }

    /**
     * Replaces this reservation with {@code wanted} bytes, or the whole budget if that is smaller.
     * May wait.
     *
     * @throws ServiceException SERVICE_UNAVAILABLE if the memory does not become free in time
     */
    public Reservation reserve(long wanted, Deadline deadline) {
      close();
      long amount = Math.min(wanted, capacity);
      if (!acquire(amount, deadline)) {
        throw exhaustedError();
      }
      bytes = amount;
      return this;
    }

    /**
     * Replaces this reservation with a worst-case amount, provided that half of the budget stays
     * free.
     *
     * @return whether the bytes were reserved; if not, the reservation is empty
     */
    public boolean tryReserveWorstCase(long wanted) {
      close();
      if (reserved.get() + wanted > capacity / 2 || !tryAcquire(wanted)) {
        return false;
      }
      bytes = wanted;
      return true;
    }

    /**
     * Adds bytes without waiting.
     *
     * @throws ServiceException SERVICE_UNAVAILABLE if they are not free; VALIDATION if the total
     *     exceeds the whole budget, so that the client does not retry
     */
    public void grow(long more) {
      if (bytes + more > capacity) {
        throw new TooLargeException(capacity);
      }
      if (!tryAcquire(more)) {
        throw exhaustedError();
      }
      bytes += more;
    }

    /**
     * Adds room for up to {@code max} items of the maximum size. Waits only if this reservation is
     * empty and no item fits.
     *
     * @return the number of items reserved, possibly 0
     */
    public int growForItems(int max, Deadline deadline) {
      int items = tryGrowForItems(max);
      if (bytes == 0 && acquire(MAX_ITEM_BYTES, deadline)) {
        bytes = MAX_ITEM_BYTES;
        return 1;
      }
      return items;
    }

    /** Like {@link #growForItems}, but never waits. */
    public int tryGrowForItems(int max) {
      int items = max;
      while (items > 0 && !tryAcquire(items * MAX_ITEM_BYTES)) {
        items--;
      }
      bytes += items * MAX_ITEM_BYTES;
      return items;
    }

    /**
     * Grows this reservation to at least {@code needed} bytes, without waiting.
     *
     * @throws ServiceException SERVICE_UNAVAILABLE if they are not free
     */
    public void ensure(long needed) {
      growUpTo(needed - bytes);
      if (bytes < needed) {
        throw exhaustedError();
      }
    }

    /**
     * Grows this reservation, without waiting, to cover items that have been read. What was
     * reserved beforehand follows their DynamoDB size, but their JSON can be ten times as long.
     *
     * @param needed the total in bytes. More than the whole budget counts as the whole budget
     * @return false if the bytes are not free, in which case the caller must drop the items
     */
    public boolean tryCover(long needed) {
      long missing = Math.min(needed, capacity) - bytes;
      if (missing <= UNCOVERED_BYTES) {
        return true;
      }
      boolean acquired = tryAcquire(missing);
      bytes += acquired ? missing : 0;
      return acquired;
    }

    /** Like {@link #tryCover}, but throws SERVICE_UNAVAILABLE instead of returning false. */
    public void cover(long needed) {
      if (!tryCover(needed)) {
        throw exhaustedError();
      }
    }

    /** Returns whether a number of bytes is more than the whole budget. */
    public boolean exceedsBudget(long needed) {
      return needed > capacity;
    }

    /** Sets this reservation to the bytes actually in use, even if that exceeds the budget. */
    public void resize(long needed) {
      if (needed != bytes) {
        reserved.addAndGet(needed - bytes);
        if (whole != null) {
          whole.reserved.addAndGet(needed - bytes);
        }
        bytes = needed;
        synchronized (freed) {
          freed.notifyAll();
        }
      }
    }

    /** Returns an empty reservation of the same budget, for use by another thread. */
    public Reservation newPart() {
      return new Reservation();
    }

    /** Takes over the bytes of a {@linkplain #newPart part}. */
    public void absorb(Reservation part) {
      bytes += part.bytes;
      part.bytes = 0;
    }

    /** Returns the 503 error that reports an exhausted budget. */
    public ServiceException exhaustedError() {
      return MemoryBudget.this.exhaustedError();
    }

    /** Releases all bytes. The reservation can be reused. */
    @Override
    public void close() {
      resize(0);
    }
  }
}
