package io.stillpoint.engine.changelog;

import io.stillpoint.api.storage.WriteId;
import io.stillpoint.format.entry.WriteTimes;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds outbox entries that are already in the log. A backend may deliver a queue entry again after
 * its deletion. An entry at or above the low-water mark is never older than the trimmed chunks.
 */
final class DuplicateDetector {
  private DuplicateDetector() {}

  /**
   * Returns the batches that are in the log. Reads nothing unless one of them is as old as the
   * head.
   */
  static Set<WriteId> find(ChangeLog log, LogHead head, Set<WriteId> batches) {
    Set<WriteId> suspects = new HashSet<>(batches);
    suspects.removeIf(batch -> WriteTimes.timeOf(batch) > head.time());
    Set<WriteId> found = new HashSet<>();
    if (suspects.isEmpty()) {
      return found;
    }
    // A record's time in the log is never earlier than the writer's timestamp. Most suspects merely
    // committed late, and the last chunk is enough to clear them.
    long oldest = suspects.stream().mapToLong(WriteTimes::timeOf).min().orElseThrow();
    long end = head.next();
    long reached = head.time();
    while (end > head.first() && reached >= oldest && found.size() < suspects.size()) {
      long start = Math.max(head.first(), end - Math.max(1, head.next() - end));
      long next = start;
      while (next < end) {
        for (Chunk chunk : log.chunks(next, end)) {
          List<LogRecord> records = chunk.records();
          reached = Math.min(reached, records.get(0).time());
          records.stream()
              .map(record -> record.change().batch())
              .filter(suspects::contains)
              .forEach(found::add);
          next++;
        }
      }
      end = start;
    }
    return found;
  }
}
