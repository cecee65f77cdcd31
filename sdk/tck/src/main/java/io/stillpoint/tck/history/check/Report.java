package io.stillpoint.tck.history.check;

import io.stillpoint.tck.history.Key;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The result of checking a history.
 *
 * @param findings the problems found; empty if the history is accepted
 * @param operations the number of operations checked
 * @param keys the number of keys checked
 * @param weaklyChecked key sets too large for a joint search; their keys were searched separately,
 *     and transaction atomicity was only partly checked
 */
public record Report(
    List<Finding> findings, int operations, int keys, List<List<Key>> weaklyChecked) {
  public Report {
    findings = List.copyOf(findings);
    weaklyChecked = List.copyOf(weaklyChecked);
  }

  /** Returns true if there are no violations and no undecided keys. */
  public boolean accepted() {
    return findings.isEmpty();
  }

  /**
   * Asserts that the history is accepted.
   *
   * @throws AssertionError listing all findings otherwise
   */
  public void assertAccepted() {
    if (!accepted()) {
      throw new AssertionError(toString());
    }
  }

  @Override
  public String toString() {
    String scope = operations + " operations on " + keys + " keys";
    String weak =
        weaklyChecked.isEmpty() ? "" : "; " + weaklyChecked.size() + " key sets weakly checked";
    return accepted()
        ? scope + ": accepted" + weak
        : findings.stream()
            .map(Finding::toString)
            .collect(
                Collectors.joining(
                    System.lineSeparator(),
                    scope + ": " + findings.size() + " findings" + weak + System.lineSeparator(),
                    ""));
  }
}
