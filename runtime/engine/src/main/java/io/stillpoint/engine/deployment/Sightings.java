package io.stillpoint.engine.deployment;

import io.stillpoint.api.coordination.VersionedRow;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Remembers for how long this server has seen each other server's report unchanged. Thread-safe.
 */
final class Sightings {
  /**
   * A report as this server last saw it.
   *
   * @param inherited whether the report is unchanged since this server first looked, or since
   *     {@link #inheritAll}
   */
  record Sighting(VersionedRow row, Duration silence, boolean inherited) {}

  private Map<String, Sighting> byServer = new LinkedHashMap<>();
  private boolean hasLooked;
  private boolean inheritsAll;

  /** Makes the reports of the next look count as inherited. */
  synchronized void inheritAll() {
    inheritsAll = true;
  }

  synchronized List<Sighting> last() {
    return List.copyOf(byServer.values());
  }

  synchronized boolean hasLooked() {
    return hasLooked;
  }

  /**
   * Compares the current reports with the previous ones.
   *
   * @param initialSilence what to assume if this is the first look
   */
  synchronized List<Sighting> update(List<VersionedRow> rows, Duration initialSilence) {
    Map<String, Sighting> current = new LinkedHashMap<>();
    for (VersionedRow row : rows) {
      Sighting last = hasLooked ? byServer.get(row.key()) : new Sighting(row, initialSilence, true);
      Sighting next =
          last != null && last.row().equals(row) ? last : new Sighting(row, Duration.ZERO, false);
      current.put(row.key(), inheritsAll ? new Sighting(row, next.silence(), true) : next);
    }
    byServer = current;
    hasLooked = true;
    inheritsAll = false;
    return List.copyOf(current.values());
  }

  synchronized void addSilence(Duration time) {
    byServer.replaceAll(
        (server, last) -> new Sighting(last.row(), last.silence().plus(time), last.inherited()));
  }
}
