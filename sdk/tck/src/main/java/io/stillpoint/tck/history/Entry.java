package io.stillpoint.tck.history;

/**
 * One recorded operation with its timing and outcome.
 *
 * @param process the name of the client process, unique in a merged history
 * @param number the operation's sequence number in that process, starting at 1
 * @param thread the ID of the client thread
 * @param operation the request
 * @param invoked {@link System#nanoTime} just before the request was sent
 * @param returned {@link System#nanoTime} just after the outcome was known
 * @param outcome the result that the client observed
 */
public record Entry(
    String process,
    long number,
    long thread,
    Operation operation,
    long invoked,
    long returned,
    Outcome outcome) {
  public Entry {
    if (returned < invoked) {
      throw new IllegalArgumentException(
          "Operation " + process + "#" + number + " ends before it begins");
    }
  }

  /** Returns the name used in findings: {@code process#number}. */
  public String name() {
    return process + "#" + number;
  }
}
