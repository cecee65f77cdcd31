package io.stillpoint.tck.harness;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.support.concurrent.Threads;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Makes a write overtake a call that is already in progress on the same key.
 *
 * <p>A cache is filled only by the first read of a key, so readers that repeat a few keys seldom
 * run the code that races. Here, <em>visitors</em> keep moving on to unused keys, and a writer
 * changes whichever key one of them is at. Meanwhile the backend's threads are paused at random
 * points, as a scheduler may do, which leaves the writer time to finish inside a narrow gap.
 */
public final class Chase implements AutoCloseable {
  private static final int VISITORS = 3;
  private static final double MIN_PAUSE_NANOS = 100_000;
  private static final double USUAL_MAX_PAUSE_NANOS = 10_000_000;
  private static final double MAX_PAUSE_NANOS = 200_000_000;

  /** The threads that run the backend's code. */
  private final Set<PausableThread> threads = ConcurrentHashMap.newKeySet();

  private final AtomicBoolean closed = new AtomicBoolean();

  private final Work work;

  /** The duration of the fastest write so far, or 0 before the first. */
  private volatile long fastestWriteNanos;

  /** Starts to pause threads, if the operating system can. */
  Chase(Work work) {
    this.work = work;
    if (PausableThread.SUPPORTED) {
      Threads.start("stillpoint-tck-pauses", this::pauseUntilClosed);
    } else {
      work.addShortfall("no races with paused threads, which need Linux with glibc");
    }
  }

  /** Returns how many subjects a round should have: few at first, in case the backend is slow. */
  public static int length(int round) {
    return Math.min(200, 8 * (round + 1));
  }

  /** Waits for an asynchronous call. From now on, the thread that completed it is paused too. */
  public <T> T await(CompletionStage<T> call) {
    return Stages.await(call.whenComplete((result, error) -> addCurrentThread()));
  }

  /**
   * Visits every subject, and overtakes some of the visits. A write counts as {@link Work} if it
   * begins during the first visit of its subject.
   *
   * @param visit called once for each subject, and repeated while that subject is being overtaken
   * @param overtake called at most once for each subject, by one thread
   * @return the subjects that were overtaken, at least one. No call is still in progress
   */
  public <T> List<T> run(List<T> subjects, Consumer<T> visit, Consumer<T> overtake)
      throws Exception {
    Course<T> course = new Course<>(subjects);
    Race.run(
        VISITORS + 1,
        number ->
            () -> {
              addCurrentThread();
              if (number < VISITORS) {
                course.visitAll(number, visit);
              } else {
                course.overtakeVisitors(overtake);
              }
              return null;
            });
    threads.removeIf(pausable -> !pausable.thread().isAlive());
    return course.overtaken.stream().map(subjects::get).toList();
  }

  private void addCurrentThread() {
    if (PausableThread.SUPPORTED) {
      threads.add(PausableThread.current());
    }
  }

  /** The progress of one run. A position is an index into the subjects. */
  private final class Course<T> {
    private static final int NOWHERE = -1;

    private final List<T> subjects;
    private final AtomicInteger nextPosition = new AtomicInteger();
    private final AtomicIntegerArray visitorPositions = new AtomicIntegerArray(VISITORS);
    private final CountDownLatch visiting = new CountDownLatch(VISITORS);
    private final Set<Integer> overtaken = new TreeSet<>();
    private final Set<Integer> inFirstVisit = ConcurrentHashMap.newKeySet();
    private volatile int writerPosition = NOWHERE;

    Course(List<T> subjects) {
      this.subjects = subjects;
    }

    void visitAll(int visitor, Consumer<T> visit) {
      try {
        for (int position = nextPosition.getAndIncrement();
            position < subjects.size();
            position = nextPosition.getAndIncrement()) {
          inFirstVisit.add(position);
          visitorPositions.set(visitor, position);
          do {
            try {
              visit.accept(subjects.get(position));
            } catch (TransientException e) {
              // A backend may give up on a call that collides with a write.
            }
            inFirstVisit.remove(position);
          } while (writerPosition == position);
        }
      } finally {
        visiting.countDown();
      }
    }

    private void overtakeAt(int position, Consumer<T> overtake) {
      writerPosition = position;
      work.count("writes that met a call in progress", inFirstVisit.contains(position));
      long start = System.nanoTime();
      overtake.accept(subjects.get(position));
      long nanos = System.nanoTime() - start;
      writerPosition = NOWHERE;
      fastestWriteNanos = fastestWriteNanos == 0 ? nanos : Math.min(fastestWriteNanos, nanos);
    }

    void overtakeVisitors(Consumer<T> overtake) {
      try {
        do {
          for (int visitor = 0; visitor < VISITORS; visitor++) {
            int position = visitorPositions.get(visitor);
            if (overtaken.add(position)) {
              overtakeAt(position, overtake);
            }
          }
          // Waking up also preempts a visitor at an arbitrary point.
          LockSupport.parkNanos(1);
        } while (visiting.getCount() > 0);
      } finally {
        writerPosition = NOWHERE;
      }
    }
  }

  private void pauseUntilClosed() {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    while (!closed.get()) {
      LockSupport.parkNanos(random.nextLong(100_000));
      List<PausableThread> running =
          threads.stream()
              .filter(pausable -> pausable.thread().getState() == Thread.State.RUNNABLE)
              .toList();
      if (!running.isEmpty()) {
        // Each order of magnitude is equally likely, because the duration of a write varies.
        double nanos =
            Math.exp(random.nextDouble(Math.log(MIN_PAUSE_NANOS), Math.log(longestPauseNanos())));
        running.get(random.nextInt(running.size())).pause((long) nanos);
      }
    }
  }

  /** A whole write must fit into some pauses, also if the database is slow or far away. */
  private double longestPauseNanos() {
    return Math.clamp(4.0 * fastestWriteNanos, USUAL_MAX_PAUSE_NANOS, MAX_PAUSE_NANOS);
  }

  /** Stops pausing threads. A current pause ends by itself. */
  @Override
  public void close() {
    closed.set(true);
  }
}
