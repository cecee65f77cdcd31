package io.stillpoint.engine.item.write;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.storage.ReadKey;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Orders this server's writes to each key, and combines those that can share a commit. Correctness
 * does not depend on this order: a batch's expectations detect conflicts, including those with
 * other servers.
 *
 * <p>A write joins the queues of all its keys at once and waits only for earlier writes, so there
 * is neither deadlock nor starvation. Thread-safe.
 */
final class KeyQueues {
  /** The sequencer takes at most this many change records from one batch. */
  private static final int MAX_COMBINED = 100;

  /** The running and waiting writes of each key, in arrival order. No queue is empty. */
  private final Map<ReadKey, Deque<PendingWrite>> queues = new HashMap<>();

  private final Set<PendingWrite> waiting = new HashSet<>();

  /**
   * Adds a write, and returns true if it can start now. Otherwise a later removal returns it in a
   * combined write.
   */
  synchronized boolean add(PendingWrite write) {
    boolean ready = true;
    for (ReadKey key : write.keys) {
      Deque<PendingWrite> queue = queues.computeIfAbsent(key, absent -> new ArrayDeque<>(2));
      queue.add(write);
      ready = ready && isAtFront(queue, write);
    }
    if (!ready) {
      waiting.add(write);
    }
    return ready;
  }

  /**
   * Closes a running combined write, after adding the writes that can still join it. Does nothing
   * to a closed combined write.
   *
   * @return whether the combined write has grown
   */
  synchronized boolean close(CombinedWrite combined) {
    int size = combined.members().size();
    if (!combined.isClosed()) {
      extend(combined);
      combined.close();
    }
    return combined.members().size() > size;
  }

  /**
   * Removes a finished combined write, and returns the combined writes that the caller must start.
   */
  synchronized List<CombinedWrite> remove(CombinedWrite combined) {
    List<CombinedWrite> ready = new ArrayList<>();
    for (ReadKey key : combined.first().keys) {
      Deque<PendingWrite> queue = requireNonNull(queues.get(key));
      combined.members().forEach(queue::remove);
      if (queue.isEmpty()) {
        queues.remove(key);
      } else {
        collectReady(queue, ready);
      }
    }
    return ready;
  }

  /**
   * Returns the waiting writes whose deadline has passed. They will not start, and the caller must
   * remove them.
   */
  synchronized List<PendingWrite> takeExpired() {
    List<PendingWrite> expired =
        waiting.stream().filter(write -> write.deadline.hasPassed()).toList();
    expired.forEach(waiting::remove);
    return expired;
  }

  synchronized boolean hasWaiting() {
    return !waiting.isEmpty();
  }

  private void collectReady(Deque<PendingWrite> queue, List<CombinedWrite> ready) {
    for (PendingWrite write : queue) {
      if (waiting.contains(write)
          && write.keys.stream()
              .allMatch(key -> isAtFront(requireNonNull(queues.get(key)), write))) {
        waiting.remove(write);
        CombinedWrite combined = new CombinedWrite(write);
        extend(combined);
        ready.add(combined);
      }
      if (!write.blindMultiItem) {
        return;
      }
    }
  }

  /** Adds to a combined write the waiting writes directly behind it that it combines with. */
  private void extend(CombinedWrite combined) {
    PendingWrite first = combined.first();
    Deque<PendingWrite> queue = requireNonNull(queues.get(first.keys.get(0)));
    if (queue.size() == combined.members().size()) {
      return;
    }
    List<PendingWrite> joining =
        queue.stream()
            .limit(MAX_COMBINED)
            .skip(combined.members().size())
            .takeWhile(later -> waiting.contains(later) && first.combinesWith(later))
            .toList();
    joining.forEach(waiting::remove);
    joining.forEach(combined::add);
  }

  private static boolean isAtFront(Deque<PendingWrite> queue, PendingWrite write) {
    for (PendingWrite earlier : queue) {
      if (earlier == write) {
        break;
      } else if (!write.blindMultiItem || !earlier.blindMultiItem) {
        return false;
      }
    }
    return true;
  }
}
