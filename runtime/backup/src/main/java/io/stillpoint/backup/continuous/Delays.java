package io.stillpoint.backup.continuous;

import static io.stillpoint.engine.codec.FieldType.ISO_TIME;
import static io.stillpoint.engine.codec.FieldType.listOf;
import static io.stillpoint.engine.codec.FieldType.objectOf;

import io.stillpoint.engine.codec.Layout;
import io.stillpoint.format.entry.WriteTimes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The transactions of several tables that have reached an archive long after their timestamps.
 *
 * <p>Suppose that at 12:05 a slow server stamps a transaction 12:00. An idle table's log, which
 * still stands at 12:00, gives it that time, and a busy table's log gives it 12:05. Nothing in the
 * files around 12:02 shows that a {@link Cut} there splits it, so the manifests must say so.
 *
 * @param since the time of the log from which the delays are known. An archiver of 0.2.0 drops them
 * @param late in the order of their arrival
 * @param aheadUntil the last time of the log at which it was over {@link ClockFaults#TOLERANCE}
 *     ahead of the archiver's clock, or null. Such a log stands nearly still
 */
record Delays(Instant since, List<Late> late, @Nullable Instant aheadUntil) {
  /** Keeps the manifest small. Merging the oldest entries only makes a cut read more. */
  private static final int MAX_ENTRIES = 32;

  static final Layout<Delays> LAYOUT =
      fields ->
          new Delays(
              fields.required("since", ISO_TIME, Delays::since),
              fields.required("late", listOf(objectOf(Late.LAYOUT)), Delays::late),
              fields.optional("aheadUntil", ISO_TIME, Delays::aheadUntil));

  /**
   * Some batches whose timestamps are from {@code first} to {@code last}, inclusive.
   *
   * @param arrived the time of the log when the last of them was archived
   */
  record Late(Instant first, Instant last, Instant arrived) {
    private static final Layout<Late> LAYOUT =
        fields ->
            new Late(
                fields.required("first", ISO_TIME, Late::first),
                fields.required("last", ISO_TIME, Late::last),
                fields.required("arrived", ISO_TIME, Late::arrived));

    boolean contains(Instant timestamp) {
      return !timestamp.isBefore(first) && !timestamp.isAfter(last);
    }

    private boolean isNear(Instant timestamp) {
      return timestamp.isAfter(first.minus(ClockFaults.TOLERANCE))
          && timestamp.isBefore(last.plus(ClockFaults.TOLERANCE));
    }

    private Late merge(Late other) {
      return new Late(
          Collections.min(List.of(first, other.first)),
          Collections.max(List.of(last, other.last)),
          Collections.max(List.of(arrived, other.arrived)));
    }
  }

  static Delays noneSince(Instant time) {
    return new Delays(time, List.of(), null);
  }

  /** Accounts for a version that is archived when its log has reached a time. */
  Delays with(ItemVersion version, Instant arrived) {
    if (version.batch() == null || version.batch().otherTables().isEmpty()) {
      return this;
    }
    Instant timestamp = WriteTimes.toInstant(version.timestamp());
    if (timestamp.plus(ClockFaults.TOLERANCE).isAfter(arrived)) {
      return this;
    }
    List<Late> next = new ArrayList<>(late);
    Late added = new Late(timestamp, timestamp, arrived);
    boolean continues = !next.isEmpty() && next.getLast().isNear(timestamp);
    next.add(continues ? next.removeLast().merge(added) : added);
    if (next.size() > MAX_ENTRIES) {
      Late oldest = next.removeFirst();
      next.set(0, oldest.merge(next.getFirst()));
    }
    return new Delays(since, List.copyOf(next), aheadUntil);
  }

  /** Accounts for a pass that has taken the archive to a time, given the archiver's clock. */
  Delays afterPass(Instant latest, Instant now) {
    return ClockFaults.isAhead(latest, now) ? new Delays(since, late, latest) : this;
  }

  boolean wasAheadAtOrAfter(Instant time) {
    return aheadUntil != null && !time.isAfter(aheadUntil);
  }

  /** Forgets the batches that no cut from a time on can split. */
  Delays from(Instant earliest) {
    Instant oldest = earliest.minus(Cut.MAX_SPREAD);
    return new Delays(
        since, late.stream().filter(each -> each.arrived().isAfter(oldest)).toList(), aheadUntil);
  }
}
