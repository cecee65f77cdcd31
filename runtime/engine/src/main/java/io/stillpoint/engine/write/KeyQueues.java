package io.stillpoint.engine.write;

import io.stillpoint.api.storage.Entry;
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
 * Orders this server's writes to each key, and groups those that can share a commit. Correctness
 * does not depend on this order: a batch's expectations detect conflicts, including those with
 * other servers.
 *
 * <p>A write joins the queues of all its keys at once and waits only for earlier writes, so there
 * is neither deadlock nor starvation. Thread-safe.
 */
final class KeyQueues {
  /** The sequencer takes at most this many change records from one batch. */
  private static final int MAX_COMBINED = 100;

  /**
   * A busy item is read again after this many commits, so that other servers' writes are not
   * starved.
   */
  private static final int COMMITS_PER_READ = 4;

  /** The running and waiting writes of one key, in arrival order. Never empty. */
  private static final class KeyQueue {
    final Deque<PendingWrite> writes = new ArrayDeque<>(2);
    int commits;
    Entry lastWritten;
  }

  private final Map<ReadKey, KeyQueue> queues = new HashMap<>();
  private final Set<PendingWrite> waiting = new HashSet<>();

  /**
   * Adds a write, and returns true if it can start now. Otherwise a later removal returns it in a
   * group.
   */
  synchronized boolean add(PendingWrite write) {
    boolean ready = true;
    for (ReadKey key : write.keys) {
      KeyQueue queue = queues.computeIfAbsent(key, absent -> new KeyQueue());
      queue.writes.add(write);
      ready = ready && isAtFront(queue, write);
    }
    if (!ready) {
      waiting.add(write);
    }
    return ready;
  }

  /**
   * Removes a finished group, and returns the groups that the caller must start.
   *
   * @param written the entry that the group committed for its only item, or null
   */
  synchronized List<WriteGroup> remove(WriteGroup group, Entry written) {
    List<WriteGroup> ready = new ArrayList<>();
    for (ReadKey key : group.first().keys) {
      KeyQueue queue = queues.get(key);
      group.members().forEach(queue.writes::remove);
      if (queue.writes.isEmpty()) {
        queues.remove(key);
      } else {
        queue.lastWritten = ++queue.commits % COMMITS_PER_READ == 0 ? null : written;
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

  private void collectReady(KeyQueue queue, List<WriteGroup> ready) {
    for (PendingWrite write : queue.writes) {
      if (waiting.contains(write)
          && write.keys.stream().allMatch(key -> isAtFront(queues.get(key), write))) {
        ready.add(takeGroup(queue, write));
      }
      if (!write.blindMultiItem) {
        return;
      }
    }
  }

  /** Takes a ready write together with the writes directly behind it that it combines with. */
  private WriteGroup takeGroup(KeyQueue queue, PendingWrite first) {
    List<PendingWrite> members = new ArrayList<>(List.of(first));
    queue.writes.stream()
        .skip(1)
        .limit(MAX_COMBINED - 1)
        .takeWhile(later -> waiting.contains(later) && first.combinesWith(later))
        .forEach(members::add);
    members.forEach(waiting::remove);
    return new WriteGroup(members, members.size() > 1 ? queue.lastWritten : null);
  }

  private static boolean isAtFront(KeyQueue queue, PendingWrite write) {
    for (PendingWrite earlier : queue.writes) {
      if (earlier == write) {
        break;
      } else if (!write.blindMultiItem || !earlier.blindMultiItem) {
        return false;
      }
    }
    return true;
  }
}
