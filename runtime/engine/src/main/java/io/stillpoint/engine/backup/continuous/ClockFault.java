package io.stillpoint.engine.backup.continuous;

import io.stillpoint.protocol.json.JsonFields;
import io.stillpoint.protocol.json.JsonWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/**
 * A period in which a table's log was far ahead of the archiver's clock. The writes of this period
 * carry later times, so a restore to one of its times would miss them.
 *
 * @param to exclusive
 */
record ClockFault(Instant from, Instant to) {
  /** Well above the difference between the clocks of healthy servers. */
  private static final Duration TOLERANCE = Duration.ofSeconds(10);

  /** Returns an archive's faults after a pass that has reached a log time. */
  static List<ClockFault> observe(List<ClockFault> known, Instant logTime, Instant now) {
    Instant from = now.truncatedTo(ChronoUnit.MILLIS);
    Instant to = from.plus(TOLERANCE);
    if (!logTime.isAfter(to)) {
      return known;
    }
    List<ClockFault> faults = new ArrayList<>(known);
    if (!faults.isEmpty() && faults.get(faults.size() - 1).contains(from)) {
      from = faults.remove(faults.size() - 1).from();
    }
    faults.add(new ClockFault(from, to));
    return faults;
  }

  boolean contains(Instant time) {
    return !time.isBefore(from) && time.isBefore(to);
  }

  void write(JsonWriter out) {
    out.object().member("from", from.toString()).member("to", to.toString()).endObject();
  }

  static ClockFault read(JsonFields in) {
    return new ClockFault(in.time("from"), in.time("to"));
  }
}
