package io.stillpoint.tck.history.check;

import io.stillpoint.tck.history.Entry;
import io.stillpoint.tck.history.Key;
import io.stillpoint.tck.history.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * A consistency violation, or a part of the history that the checker could not decide.
 *
 * @param kind the category
 * @param keys the affected keys
 * @param summary a readable description
 * @param evidence the operations that demonstrate the problem; may be empty
 */
public record Finding(Kind kind, List<Key> keys, String summary, List<Entry> evidence) {
  /** The category of a finding. */
  public enum Kind {
    /** No valid order of the operations produces an observed response. */
    NOT_LINEARIZABLE,
    /** A client observed only part of a transaction. */
    PARTIAL_TRANSACTION,
    /** An eventually consistent read returned a value that had not been written yet. */
    NEVER_WRITTEN,
    /** An index does not agree with its table. */
    INDEX,
    /** The search reached a limit before it could accept or reject the history. */
    UNDECIDED
  }

  public Finding {
    keys = List.copyOf(keys);
    evidence = List.copyOf(evidence);
  }

  /** Formats the summary and evidence, with times relative to the earliest operation listed. */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    text.append(kind)
        .append(' ')
        .append(keys.stream().map(Key::toString).collect(Collectors.joining(", ")))
        .append(": ")
        .append(summary);
    long start = evidence.stream().mapToLong(Entry::invoked).min().orElse(0);
    List<Entry> ordered = new ArrayList<>(evidence);
    ordered.sort(java.util.Comparator.comparingLong(Entry::invoked));
    for (Entry entry : ordered) {
      text.append(
          String.format(
              Locale.ROOT,
              "%n  %10.3f .. %10.3f ms  %s  %s -> %s",
              (entry.invoked() - start) / 1e6,
              (entry.returned() - start) / 1e6,
              entry.name(),
              entry.operation(),
              describe(entry.outcome())));
    }
    return text.toString();
  }

  private static String describe(Outcome outcome) {
    if (outcome instanceof Outcome.Ok ok) {
      return ok.images().isEmpty() ? "ok" : "ok " + ok.images();
    }
    if (outcome instanceof Outcome.ConditionFailed failure) {
      return failure.parts().stream()
          .map(p -> p.failed() ? (p.seen() == null ? "failed" : "failed on item " + p.seen()) : "-")
          .collect(Collectors.joining("; ", "condition did not hold: ", ""));
    }
    if (outcome instanceof Outcome.NotApplied notApplied) {
      return "not applied: " + notApplied.why();
    }
    return "unknown: " + ((Outcome.Unknown) outcome).why();
  }
}
