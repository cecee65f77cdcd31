package io.stillpoint.plugins.lifecycle;

import io.stillpoint.api.storage.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Remembers the bundles that are so new that a quarantine rolls them back. Thread safe. */
final class Probation {
  private static final Duration DURATION = Duration.ofMinutes(10);

  /** By symbolic name. */
  private final Map<String, Deadline> ends = new ConcurrentHashMap<>();

  void begin(String symbolicName) {
    ends.put(symbolicName, Deadline.after(DURATION));
  }

  void end(String symbolicName) {
    ends.remove(symbolicName);
  }

  /** Returns the symbolic names of the bundles on probation. */
  List<String> bundles() {
    ends.values().removeIf(Deadline::hasPassed);
    return List.copyOf(ends.keySet());
  }
}
