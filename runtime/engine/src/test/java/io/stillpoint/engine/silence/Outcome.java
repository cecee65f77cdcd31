package io.stillpoint.engine.silence;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TransientException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;

/** What the caller of an operation was told. */
enum Outcome {
  APPLIED,
  NOT_APPLIED,
  UNKNOWN;

  static Outcome of(Runnable operation) {
    try {
      operation.run();
      return APPLIED;
    } catch (TransientException e) {
      return NOT_APPLIED;
    } catch (StorageException | CancellationException | CompletionException e) {
      return UNKNOWN;
    }
  }

  /** Fails if the data contradicts this outcome. */
  void assertAllows(boolean applied) {
    assertTrue(
        this != (applied ? NOT_APPLIED : APPLIED), "[HA-1/outcome] the data contradicts " + this);
  }
}
