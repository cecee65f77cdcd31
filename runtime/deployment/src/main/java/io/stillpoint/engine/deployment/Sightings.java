package io.stillpoint.engine.deployment;

import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.engine.time.EngineClock;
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
   * @param firstSeen the {@link EngineClock#nanoTime} after the first read of this report
   * @param inherited whether the report is unchanged since this server first looked, or since
   *     {@link #inheritAll}
   */
  record Sighting(VersionedRow row, long firstSeen, Duration silence, boolean inherited) {
    Sighting asInherited() {
      return new Sighting(row, firstSeen, silence, true);
    }

    Sighting plusSilence(Duration time) {
      return new Sighting(row, firstSeen, silence.plus(time), inherited);
    }
  }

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
   * @param now the {@link EngineClock#nanoTime} after the rows were read
   * @param initialSilence what to assume if this is the first look
   */
  synchronized List<Sighting> update(List<VersionedRow> rows, long now, Duration initialSilence) {
    Map<String, Sighting> current = new LinkedHashMap<>();
    for (VersionedRow row : rows) {
      Sighting last =
          hasLooked ? byServer.get(row.key()) : new Sighting(row, now, initialSilence, true);
      Sighting next =
          last != null && last.row().equals(row)
              ? last
              : new Sighting(row, now, Duration.ZERO, false);
      current.put(row.key(), inheritsAll ? next.asInherited() : next);
    }
    byServer = current;
    hasLooked = true;
    inheritsAll = false;
    return List.copyOf(current.values());
  }

  synchronized void addSilence(Duration time) {
    byServer.replaceAll((server, last) -> last.plusSilence(time));
  }
}
