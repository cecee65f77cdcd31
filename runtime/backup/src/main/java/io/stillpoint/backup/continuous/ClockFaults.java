package io.stillpoint.backup.continuous;

import static io.stillpoint.engine.codec.FieldType.ISO_TIME;
import static io.stillpoint.engine.codec.FieldType.listOf;
import static io.stillpoint.engine.codec.FieldType.objectOf;

import io.stillpoint.engine.codec.FieldType;
import io.stillpoint.engine.codec.Layout;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The periods in which a table's log was far ahead of the true time. Their writes carry later
 * times, so a restore to a time within one would miss them.
 *
 * <p>A fault shows only when the clock is corrected. It began when the log's time leapt forward,
 * which at that moment looked like an outage. Therefore leaps are remembered too.
 *
 * @param faults disjoint, oldest first
 * @param leaps oldest first; each is longer than all that follow
 * @param delays empty until this version has run a pass, and again after a pass of 0.2.0
 */
record ClockFaults(List<Period> faults, List<Period> leaps, Optional<Delays> delays) {
  static final ClockFaults NONE = new ClockFaults(List.of(), List.of(), Optional.empty());

  /** Well above the difference between the clocks of healthy servers. */
  static final Duration TOLERANCE = Duration.ofSeconds(10);

  /** How much shorter than a clock's error its leap may appear. */
  private static final Duration LEAP_SLACK = Duration.ofSeconds(1);

  private static final FieldType<List<Period>> PERIODS = listOf(objectOf(Period.LAYOUT));

  static final Layout<ClockFaults> LAYOUT =
      fields ->
          new ClockFaults(
              fields.required("clockFaults", PERIODS, ClockFaults::faults),
              fields.required("clockLeaps", PERIODS, ClockFaults::leaps),
              Optional.ofNullable(
                  fields.optional(
                      "delays", objectOf(Delays.LAYOUT), all -> all.delays().orElse(null))));

  /** The times from {@code from}, inclusive, to {@code to}, exclusive. */
  record Period(Instant from, Instant to) {
    private static final Layout<Period> LAYOUT =
        fields ->
            new Period(
                fields.required("from", ISO_TIME, Period::from),
                fields.required("to", ISO_TIME, Period::to));

    private Duration length() {
      return Duration.between(from, to);
    }

    private boolean lasts(Duration minimum) {
      return length().compareTo(minimum) >= 0;
    }
  }

  /** Returns whether a log's time is further ahead of a clock than healthy clocks explain. */
  static boolean isAhead(Instant logTime, Instant now) {
    return logTime.isAfter(now.plus(TOLERANCE));
  }

  /** Returns the fault that contains a time. */
  Optional<Period> at(Instant time) {
    return faults.stream()
        .filter(fault -> !time.isBefore(fault.from()) && time.isBefore(fault.to()))
        .findAny();
  }

  ClockFaults with(Delays newDelays) {
    return new ClockFaults(faults, leaps, Optional.of(newDelays));
  }

  List<Delays.Late> lateBatches() {
    return delays.map(Delays::late).orElse(List.of());
  }

  /** Returns whether the log may have stood nearly still after a time, waiting for the clocks. */
  boolean mayStandStillAfter(Instant time) {
    return delays.map(known -> known.wasAheadAtOrAfter(time)).orElse(!faults.isEmpty());
  }

  /** Forgets the periods that ended by a time. */
  ClockFaults since(Instant earliest) {
    return new ClockFaults(endingAfter(earliest, faults), endingAfter(earliest, leaps), delays);
  }

  private static List<Period> endingAfter(Instant time, List<Period> periods) {
    return periods.stream().filter(period -> period.to().isAfter(time)).toList();
  }

  /**
   * Accounts for a pass of the archiver.
   *
   * @param archived the log times that the pass has covered
   * @param now the archiver's clock after the pass
   */
  ClockFaults afterPass(Period archived, Instant now) {
    ClockFaults next = archived.lasts(TOLERANCE) ? withLeap(archived) : this;
    Period lead = new Period(now.truncatedTo(ChronoUnit.MILLIS), archived.to());
    return lead.lasts(TOLERANCE) ? next.withFault(lead) : next;
  }

  private ClockFaults withLeap(Period leap) {
    List<Period> kept = new ArrayList<>(leaps);
    kept.removeIf(earlier -> leap.lasts(earlier.length()));
    kept.add(leap);
    return new ClockFaults(faults, List.copyOf(kept), delays);
  }

  /** Adds a fault that began with the last leap that is long enough to explain the log's lead. */
  private ClockFaults withFault(Period lead) {
    Instant from =
        leaps.stream()
            .filter(leap -> leap.lasts(lead.length().minus(LEAP_SLACK)))
            .map(Period::from)
            .max(Instant::compareTo)
            .filter(start -> start.isBefore(lead.from()))
            .orElse(lead.from());
    Instant to = lead.from().plus(TOLERANCE);
    // A clock that is weeks behind must not erase the faults of those weeks.
    List<Period> later = faults.stream().filter(fault -> fault.from().isAfter(to)).toList();
    List<Period> kept = new ArrayList<>(faults);
    kept.removeAll(later);
    while (!kept.isEmpty() && !kept.getLast().to().isBefore(from)) {
      from = Collections.min(List.of(from, kept.removeLast().from()));
    }
    kept.add(new Period(from, to));
    kept.addAll(later);
    return new ClockFaults(List.copyOf(kept), leaps, delays);
  }
}
