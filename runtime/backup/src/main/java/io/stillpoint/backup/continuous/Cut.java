package io.stillpoint.backup.continuous;

import io.stillpoint.transfer.store.ReadableStore;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A state of several tables that splits no transaction: that after the batches whose own timestamps
 * precede one time. See docs/internals/change-log.md.
 *
 * @param time in whole milliseconds. The cut is valid only if it {@link #isServedBy} each archive
 * @param horizon the time of the logs from which a record counts as missing, so that the cut stays
 *     the same while the archives grow
 * @param exact false if records near the cut do not name their batches, as in the files of 0.1.0.
 *     Those are cut by the time of their log
 * @param standsStill whether a log was ahead of the clocks, so that a moment after the cut can hold
 *     any number of writes
 */
public record Cut(Instant time, Instant horizon, boolean exact, boolean standsStill) {
  /** How far a cut may precede the requested time without the operator's consent. */
  public static final Duration MAX_LOSS = Duration.ofMinutes(1);

  /** The most by which a batch's times in its tables' logs differ, except for {@link Delays}. */
  static final Duration MAX_SPREAD = Duration.ofMinutes(1);

  /**
   * Finds the latest cut of some archives that is not after a time. Blocks while it reads the last
   * minutes of their logs.
   *
   * @param archives at least one, each of another table
   * @throws io.stillpoint.transfer.store.BackupException if the store fails or a file is damaged
   */
  public static Cut find(ReadableStore store, List<RecoveryWindow> archives, Instant limit) {
    Instant end = Collections.min(List.of(limit, commonEnd(archives)));
    Cut cut = new Cut(end, end.plus(MAX_SPREAD), true, false);
    if (archives.size() == 1 && !end.isBefore(archives.get(0).archivedUntil())) {
      return cut;
    }
    while (true) {
      Cut checked = new CutCheck(store, archives, cut).run();
      if (checked.time().equals(cut.time()) || !archives.stream().allMatch(checked::isServedBy)) {
        return checked;
      }
      cut = checked;
    }
  }

  /** Returns the latest time for which every archive is complete. A final one is for all times. */
  private static Instant commonEnd(List<RecoveryWindow> archives) {
    return archives.stream()
        .filter(archive -> !archive.isFinal())
        .map(RecoveryWindow::latest)
        .min(Instant::compareTo)
        .orElse(Collections.max(archives.stream().map(RecoveryWindow::latest).toList()));
  }

  /** Returns whether an archive has a base copy that is old enough for this cut. */
  public boolean isServedBy(RecoveryWindow archive) {
    return !time.isBefore(archive.earliest());
  }

  /** Returns the time of a table's data in this cut, which is earlier if it had been deleted. */
  public Instant timeOf(RecoveryWindow archive) {
    return Collections.min(List.of(time, archive.latest()));
  }

  /**
   * Returns whether this cut leaves out more of a table than an operator would expect.
   *
   * @param latest the time of the table's latest data in the store
   * @param requested the time that the operator has asked for, or null for the latest
   */
  public boolean losesMuchOf(Instant latest, @Nullable Instant requested, Instant now) {
    Instant wanted =
        requested == null
            ? latest
            : Collections.min(List.of(requested.truncatedTo(ChronoUnit.MILLIS), latest));
    // A log's remaining lead does not limit the loss. A write that was dated 100 s ahead is only
    // 11 s ahead 89 s later, when a cut would omit it and keep the writes that followed it.
    boolean wrongClock = standsStill || ClockFaults.isAhead(wanted, now);
    return time.isBefore(wanted) && (wrongClock || time.plus(MAX_LOSS).isBefore(wanted));
  }
}
