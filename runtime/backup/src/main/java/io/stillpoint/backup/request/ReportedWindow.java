package io.stillpoint.backup.request;

import io.stillpoint.backup.continuous.RecoveryWindow;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * The part of a {@link RecoveryWindow} that the API reports. As in DynamoDB, it opens on a whole
 * second, and at first has only that time. It never reaches beyond the archive's window: an archive
 * of 12:00:00.3 to 12:00:01.2 is reported as 12:00:01 to 12:00:01.
 */
record ReportedWindow(Instant earliest, Instant latest) {
  /** Returns empty if the archive has yet to reach a whole second. */
  static Optional<ReportedWindow> of(RecoveryWindow window) {
    Instant first = firstSecond(window);
    if (first.isAfter(window.latest())) {
      return Optional.empty();
    }
    boolean opening = !window.isFinal() && window.latest().isBefore(first.plusSeconds(1));
    return Optional.of(new ReportedWindow(first, opening ? first : window.latest()));
  }

  /** Returns the first whole second at or after the start of a window. */
  static Instant firstSecond(RecoveryWindow window) {
    return window.earliest().minusNanos(1).truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
  }
}
