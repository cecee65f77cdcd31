package io.stillpoint.simulator.step;

import io.stillpoint.simulator.model.Violation;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The answer to a request or an operator's command.
 *
 * @param value null unless it succeeded
 * @param error empty if it succeeded
 */
record Reply<T>(Outcome outcome, T value, String error) {
  enum Outcome {
    SUCCEEDED,
    /** Status 400: it is not allowed as things are. */
    REJECTED,
    /** Status 503. */
    UNAVAILABLE,
    NOT_SENT,
    /** It may or may not have had its effect. That holds for every command that fails. */
    UNKNOWN
  }

  static <T> Reply<T> of(T value) {
    return new Reply<>(Outcome.SUCCEEDED, value, "");
  }

  static <T> Reply<T> failed(Outcome outcome, String error) {
    return new Reply<>(outcome, null, error);
  }

  boolean succeeded() {
    return outcome == Outcome.SUCCEEDED;
  }

  boolean mayHaveApplied() {
    return succeeded() || outcome == Outcome.UNKNOWN;
  }

  /** Returns whether it was rejected with one of DynamoDB's error types or cancellation codes. */
  boolean isRejectedAs(String code) {
    return outcome == Outcome.REJECTED && error.contains(code);
  }

  <R> Reply<R> map(Function<T, R> function) {
    return succeeded() ? of(function.apply(value)) : failure();
  }

  <R> Reply<R> failure() {
    return failed(outcome, error);
  }

  void ifSucceeded(Consumer<T> action) {
    if (succeeded()) {
      action.accept(value);
    }
  }

  /** Returns the value of a call that no fault has disturbed. */
  T require() {
    Violation.require(
        succeeded(), Violation.Rule.LIVENESS, "A call failed without a fault: %s", error);
    return value;
  }

  @Override
  public String toString() {
    return succeeded() ? "ok" : outcome + " " + error;
  }
}
