package io.stillpoint.server.metadata;

import io.stillpoint.api.storage.Deadline;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Times how long this server has seen things unchanged, which needs no shared clock. Forgetting
 * something only restarts its time. Thread-safe.
 */
final class Sightings {
  private record Sighting(long version, Deadline expiry) {}

  private final Map<String, Sighting> sightings = new ConcurrentHashMap<>();

  /** Notes the version of a subject, and returns when it will have been seen for a period. */
  Deadline note(Duration period, String subject, long version) {
    return sightings
        .merge(
            subject,
            new Sighting(version, Deadline.after(period)),
            (earlier, latest) -> earlier.version() == version ? earlier : latest)
        .expiry();
  }

  void retainOnly(Set<String> subjects) {
    sightings.keySet().retainAll(subjects);
  }
}
