package io.stillpoint.server.hook;

import io.stillpoint.support.hook.TestHook;

/**
 * Observes the durable steps of an operation, so that tests can simulate a crash after each.
 *
 * @param <S> identifies a step
 */
public interface StepListener<S> extends TestHook {
  /** Returns the listener used in production. */
  static <S> StepListener<S> none() {
    return new StepListener<>() {};
  }

  /** Runs after a step and before the next. */
  default void accept(S step) {}
}
