package io.stillpoint.engine.admin;

import java.util.Map;
import java.util.TreeMap;

/** Counts calls to a backend instance by storage operation, such as {@code range}. */
public record CallCounts(Map<String, Tally> byOperation) {
  public static final CallCounts NONE = new CallCounts(Map.of());

  /**
   * How the calls of one operation have ended. Failed conditions, conflicts and exceeded limits are
   * answers, and no failures.
   *
   * @param errors internal errors and violations of the storage contract
   * @param unanswered calls that timed out, found the database unavailable, or have an unknown
   *     outcome
   * @param wrong those of the errors in which an answer was proved wrong
   * @param micros the total duration of the answered calls, in microseconds; zero if not measured
   */
  public record Tally(long calls, long errors, long unanswered, long wrong, long micros) {
    public static final Tally ZERO = new Tally(0, 0, 0, 0, 0);

    public Tally plus(Tally other) {
      return new Tally(
          calls + other.calls,
          errors + other.errors,
          unanswered + other.unanswered,
          wrong + other.wrong,
          micros + other.micros);
    }

    private Tally since(Tally earlier) {
      boolean restarted =
          calls < earlier.calls
              || errors < earlier.errors
              || unanswered < earlier.unanswered
              || wrong < earlier.wrong
              || micros < earlier.micros;
      return restarted
          ? this
          : new Tally(
              calls - earlier.calls,
              errors - earlier.errors,
              unanswered - earlier.unanswered,
              wrong - earlier.wrong,
              micros - earlier.micros);
    }
  }

  public CallCounts {
    byOperation = Map.copyOf(byOperation);
  }

  public Tally of(String operation) {
    return byOperation.getOrDefault(operation, Tally.ZERO);
  }

  public Tally total() {
    return byOperation.values().stream().reduce(Tally.ZERO, Tally::plus);
  }

  public CallCounts plus(CallCounts other) {
    Map<String, Tally> sum = new TreeMap<>(byOperation);
    other.byOperation.forEach((operation, tally) -> sum.merge(operation, tally, Tally::plus));
    return new CallCounts(sum);
  }

  /** Subtracts an earlier reading. A count that has fallen has begun again at zero. */
  public CallCounts since(CallCounts earlier) {
    Map<String, Tally> added = new TreeMap<>(byOperation);
    added.replaceAll((operation, tally) -> tally.since(earlier.of(operation)));
    return new CallCounts(added);
  }
}
