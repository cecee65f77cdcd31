package io.stillpoint.engine.changelog;

import io.stillpoint.api.storage.WriteId;
import io.stillpoint.format.entry.WriteTimes;
import java.util.HashSet;
import java.util.Set;

/**
 * Finds outbox entries that are already in the log. A backend may deliver a queue entry again after
 * its deletion.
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
    // A record's time in the log is never earlier than the writer's timestamp.
    long next =
        log.firstChunkSince(
            head, suspects.stream().mapToLong(WriteTimes::timeOf).min().orElseThrow());
    while (next < head.next() && found.size() < suspects.size()) {
      for (Chunk chunk : log.chunks(next, head.next())) {
        chunk.records().stream()
            .map(record -> record.change().batch())
            .filter(suspects::contains)
            .forEach(found::add);
        next++;
      }
    }
    return found;
  }
}
