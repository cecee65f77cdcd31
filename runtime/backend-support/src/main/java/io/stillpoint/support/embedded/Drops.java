package io.stillpoint.support.embedded;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.support.concurrent.Threads;
import io.stillpoint.support.embedded.GuardedStore.View;
import io.stillpoint.support.embedded.OrderedStore.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the entries of dropped spaces in the background. The write that makes a space unreachable
 * also stores its {@link #mark}, which goes with the last entries, so a drop resumes after a crash.
 * No lock is needed, because nobody can write to such a space. Thread-safe.
 */
final class Drops {
  private static final Logger LOG = LoggerFactory.getLogger(Drops.class);
  private static final int KEYS_PER_WRITE = 1000;
  private static final Duration RETRY_DELAY = Duration.ofSeconds(10);

  private final GuardedStore store;
  private final ScheduledExecutorService worker;

  Drops(String threadName, GuardedStore store) {
    this.store = store;
    worker = Threads.elasticScheduler(threadName + "-drop", 1);
  }

  static Write mark(Space space) {
    Bytes id = Layout.number(space.id());
    return new Write(Layout.DROPS.concat(id), id);
  }

  /** Starts to remove all marked spaces. Does not block. */
  void wake() {
    schedule(Duration.ZERO);
  }

  private void schedule(Duration delay) {
    try {
      Future<?> _ = worker.schedule(this::dropAll, delay.toMillis(), TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException stopped) {
      // The marks remain for the next start.
    }
  }

  private void dropAll() {
    try {
      Bytes from = Layout.DROPS;
      for (List<Bytes> marks = keys(from, Layout.DROPS);
          !marks.isEmpty();
          marks = keys(from, Layout.DROPS)) {
        drop(marks);
        from = marks.getLast().next();
      }
    } catch (RuntimeException e) {
      if (!store.isStopped()) {
        LOG.warn("Cannot remove the entries of a deleted table or index; trying again later", e);
        schedule(RETRY_DELAY);
      }
    }
  }

  /** Small spaces share a write. A mark is never deleted before an entry of its space. */
  private void drop(List<Bytes> marks) {
    List<Write> deletes = new ArrayList<>();
    for (Bytes mark : marks) {
      Bytes prefix = new Space(Layout.number(mark.slice(1, mark.length()))).prefix();
      // Each scan resumes behind the last, because an LSM store steps over deleted keys slowly.
      for (List<Bytes> keys = keys(prefix, prefix);
          !keys.isEmpty();
          keys = keys(keys.getLast().next(), prefix)) {
        keys.forEach(key -> deletes.add(new Write(key, null)));
        if (deletes.size() >= KEYS_PER_WRITE) {
          store.write(List.copyOf(deletes));
          deletes.clear();
        }
      }
      deletes.add(new Write(mark, null));
    }
    store.write(deletes);
  }

  /** Returns the next keys that have a prefix. */
  private List<Bytes> keys(Bytes from, Bytes prefix) {
    List<Bytes> keys = new ArrayList<>();
    try (View view = store.view()) {
      view.range(
          from,
          Layout.end(prefix),
          false,
          (key, value) -> keys.add(key) && keys.size() < KEYS_PER_WRITE);
    }
    return keys;
  }

  /** Lets the thread end. A running drop ends when the store stops. */
  void stop() {
    worker.shutdown();
  }
}
