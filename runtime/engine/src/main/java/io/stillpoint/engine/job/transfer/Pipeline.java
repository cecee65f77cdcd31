package io.stillpoint.engine.job.transfer;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.backend.JobBudget;
import io.stillpoint.engine.job.transfer.Range.Batch;
import io.stillpoint.engine.job.transfer.Range.Overlap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Moves the batches of some {@link Range}s to a {@link Sink}, for one step of a job. Swaps,
 * restores, imports, migrations and backfills all copy in this way.
 *
 * <p>The ranges run in parallel, each on one thread, or on several if its batches may {@linkplain
 * Overlap overlap}. A thread holds one batch at a time, which bounds the memory.
 *
 * <p><b>What a reported position guarantees.</b> The backend has acknowledged every batch of the
 * range before it. Batches after it may be written in whole or in part, and after a failure a write
 * can even arrive late. That leaves three duties to the job:
 *
 * <ul>
 *   <li>Before it resumes after a failed write, a crash or a takeover, it fences earlier writes by
 *       raising the copy's revision, and it {@linkplain TableSink#overwrites overwrites}.
 *   <li>A database can lose acknowledged writes in a restore or failover. The job therefore stores
 *       its checkpoint in the copy itself, or else raises a {@link Watermark} before it stores it.
 *   <li>It has the copy {@linkplain Flush flushed} before it reports success.
 * </ul>
 *
 * <p>An instance runs once.
 */
public final class Pipeline {
  private final Executor helpers;
  private final Sink sink;
  private final Deadline until;
  private final long maxEntries;

  private final AtomicBoolean begun = new AtomicBoolean();
  private final AtomicLong entriesRead = new AtomicLong();
  private final Set<RuntimeException> writeFailures = ConcurrentHashMap.newKeySet();

  /**
   * Creates a pipeline that begins no batch after a time, except for its very first.
   *
   * @param helpers normally {@link JobBudget#helpers}
   */
  public Pipeline(Executor helpers, Sink sink, Deadline until) {
    this(helpers, sink, until, Long.MAX_VALUE);
  }

  /** Creates a pipeline that also begins no batch once it has read {@code maxEntries}. */
  public Pipeline(Executor helpers, Sink sink, Deadline until, long maxEntries) {
    this.helpers = helpers;
    this.sink = sink;
    this.until = until;
    this.maxEntries = maxEntries;
  }

  /**
   * Moves batches until the ranges have no more, or the step is over. Blocks. On a normal return,
   * all that was read has been written. The ranges are no longer in use when the call ends.
   *
   * <p>A failure ends only its own range, and is thrown when the others have ended too. A failure
   * of the sink takes precedence over one of a range, because it obliges the job to fence its
   * writes.
   *
   * @param onWritten receives the last written position of each range that has one. It is called on
   *     this thread at the end of the call, even if the call then fails
   */
  public <P> void run(List<? extends Range<P>> ranges, Consumer<P> onWritten) {
    List<Lane<P>> lanes = new ArrayList<>();
    ranges.forEach(range -> lanes.add(new Lane<>(range)));
    List<Lane<P>> workers = new ArrayList<>(lanes);
    // A lane that is listed again gets another thread, so that its batches can overlap.
    // A backend that has just failed gets no such extra load.
    if (!sink.sizer().isRecovering()) {
      lanes.forEach(lane -> workers.addAll(Collections.nCopies(extraThreads(lane.overlap), lane)));
    }
    try {
      Parallel.forEach(helpers, workers, Lane::work, e -> writeFailures.contains(e) ? 1 : 0);
    } finally {
      lanes.forEach(Lane::close);
      for (Lane<P> lane : lanes) {
        P written = lane.written;
        if (written != null) {
          onWritten.accept(written);
        }
      }
    }
  }

  private int extraThreads(Overlap overlap) {
    return switch (overlap) {
      case NONE -> 0;
      case READ_AHEAD -> 1;
      case WRITES -> Math.max(1, sink.parallelism() - 1);
    };
  }

  private boolean mayBeginBatch() {
    boolean isFirst = !begun.getAndSet(true);
    return isFirst || (!until.hasPassed() && entriesRead.get() < maxEntries);
  }

  private void write(Batch<?> batch) {
    try {
      sink.write(batch.space(), batch.entries());
    } catch (RuntimeException e) {
      writeFailures.add(e);
      throw e;
    }
  }

  /** Tells the successor of a batch whether that batch and all before it have been written. */
  private static final class Outcome {
    private final CountDownLatch known = new CountDownLatch(1);
    private volatile boolean written;

    void set(boolean isWritten) {
      written = isWritten;
      known.countDown();
    }

    /** The deadlines of the other thread's backend calls bound this wait. */
    boolean await() {
      try {
        known.await();
        return written;
      } catch (InterruptedException e) {
        throw Parallel.stopping(e);
      }
    }
  }

  /** A batch that has been read, and its place in the order of its range. */
  private record Pending<P>(Batch<P> batch, Outcome predecessor, Outcome outcome) {}

  /** The work on one range, which several threads may share. */
  private final class Lane<P> {
    private final Range<P> range;
    private final Overlap overlap;

    /** The outcome of the batch that was read last. Guarded by this, like the range. */
    private Outcome last = new Outcome();

    private volatile boolean ended;

    /** The end of the last batch that has no unwritten batch before it; null if there is none. */
    private volatile @Nullable P written;

    Lane(Range<P> range) {
      this.range = range;
      overlap = range.overlap();
      last.set(true);
    }

    void work() {
      try {
        while (moveBatch()) {
          // Each call releases its batch before the next one is read.
        }
      } finally {
        ended = true;
      }
    }

    /** Reads and writes one batch. Returns whether another may follow. */
    private boolean moveBatch() {
      Pending<P> pending = read();
      if (pending == null) {
        return false;
      }
      boolean inSequence = false;
      try {
        inSequence = writeInSequence(pending);
        return inSequence;
      } finally {
        pending.outcome().set(inSequence);
      }
    }

    private synchronized @Nullable Pending<P> read() {
      if (ended || !mayBeginBatch()) {
        return null;
      }
      Batch<P> batch = null;
      try {
        batch = range.read(sink.sizer().size());
      } finally {
        if (batch == null) {
          // Under the lock, or the other thread could read on and skip what a failure has lost.
          ended = true;
        }
      }
      if (batch == null) {
        return null;
      }
      entriesRead.addAndGet(batch.entries().size());
      Pending<P> pending = new Pending<>(batch, last, new Outcome());
      last = pending.outcome();
      return pending;
    }

    /** Writes a batch and moves the position behind it. Returns false if its predecessor failed. */
    private boolean writeInSequence(Pending<P> pending) {
      if (overlap != Overlap.WRITES && !pending.predecessor().await()) {
        return false;
      }
      write(pending.batch());
      if (!pending.predecessor().await()) {
        return false;
      }
      written = pending.batch().end();
      return true;
    }

    /** Waits for a read that an interrupted helper may still be making, and prevents others. */
    synchronized void close() {
      ended = true;
    }
  }
}
