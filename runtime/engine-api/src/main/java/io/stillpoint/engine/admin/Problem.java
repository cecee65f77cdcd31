package io.stillpoint.engine.admin;

import io.stillpoint.protocol.error.ClientMessages;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Why work waits, fails or has ended badly. Code decides by the {@link #code}; the texts are only
 * for people. No component is null.
 *
 * @param clientText for users of the DynamoDB API; names no host, schema or path of the server
 * @param operatorText for the shell, the web console and the log
 */
public record Problem(Code code, String clientText, String operatorText) {
  /** The absence of a problem. Its texts are empty. */
  public static final Problem NONE = new Problem(Code.NONE, "", "");

  /** The kinds of problems. The constant names are stored. */
  public enum Code {
    NONE,
    /** Other jobs hold the resources that the work needs. Nothing is wrong. */
    WAITING_FOR_TURN,
    /** The work waits for something other than its turn, such as a table to be created. */
    WAITING,
    /** A call has failed. The state of the work says whether it is retried. */
    FAILURE,
    /** An operator has canceled the work. */
    CANCELED,
    /** An import has created its table without the items that were invalid. */
    INVALID_ITEMS,
    /** A verification is complete, and has found mismatches that remain. */
    MISMATCHES,
    /** The work is complete, but the operator should know something about its result. */
    WARNING
  }

  /** Creates a problem whose text clients may read. */
  public static Problem of(Code code, String text) {
    return new Problem(code, text, text);
  }

  /** Creates a problem whose text only operators may read. */
  public static Problem forOperator(Code code, String text) {
    return new Problem(code, ClientMessages.SEE_LOG, text);
  }

  /** Creates a problem whose text only operators may read, or {@link #NONE} without a text. */
  public static Problem forOperator(Code code, Optional<String> text) {
    return text.map(present -> forOperator(code, present)).orElse(NONE);
  }

  /** Joins the descriptions of two problems, either of which may be absent. */
  public static Optional<String> join(Optional<String> first, Optional<String> second) {
    return join(Stream.concat(first.stream(), second.stream()).toList());
  }

  /** Joins the descriptions of any number of problems; empty if there are none. */
  public static Optional<String> join(List<String> descriptions) {
    return descriptions.isEmpty() ? Optional.empty() : Optional.of(String.join(" ", descriptions));
  }

  /**
   * Describes a failure. {@code ClientMessages} decides what clients learn about it.
   *
   * @param cause the full reason, which may name hosts and paths
   */
  public static Problem ofFailure(Throwable failure, String cause) {
    String summary = ClientMessages.summarize(failure);
    return summary.equals(cause)
        ? of(Code.FAILURE, cause)
        : new Problem(
            Code.FAILURE, summary + " " + ClientMessages.SEE_LOG, summary + " Cause: " + cause);
  }

  /** Returns the text for operators, unless this is {@link #NONE}. */
  public Optional<String> description() {
    return exists() ? Optional.of(operatorText) : Optional.empty();
  }

  /** Returns whether this is not {@link #NONE}. */
  public boolean exists() {
    return code != Code.NONE;
  }
}
