package io.stillpoint.plugins.probation;

import io.stillpoint.engine.admin.CallCounts.Tally;
import java.util.Locale;

/** How many of some calls have failed. */
record FailureRate(long failures, long calls) {
  private static final int FACTOR = 4;

  static FailureRate ofAll(Tally tally) {
    return new FailureRate(tally.errors() + tally.unanswered(), tally.calls());
  }

  static FailureRate ofErrors(Tally tally) {
    return new FailureRate(tally.errors(), tally.calls());
  }

  static FailureRate ofWrong(Tally tally) {
    return new FailureRate(tally.wrong(), tally.calls());
  }

  static FailureRate ofUnanswered(Tally tally) {
    return new FailureRate(tally.unanswered(), tally.calls());
  }

  /** Returns a value from 0 to 1. */
  double share() {
    return failures == 0 ? 0 : (double) failures / Math.max(failures, calls);
  }

  boolean isManyTimes(FailureRate other) {
    return share() > FACTOR * other.share();
  }

  /** Returns whether over four times the share fails, or under half the share succeeds. */
  boolean isWellAbove(FailureRate other) {
    return isManyTimes(other) || share() > (1 + other.share()) / 2;
  }

  @Override
  public String toString() {
    return calls == 0 && failures == 0
        ? "no calls"
        : String.format(Locale.ROOT, "%d of %d calls (%.1f%%)", failures, calls, 100 * share());
  }
}
