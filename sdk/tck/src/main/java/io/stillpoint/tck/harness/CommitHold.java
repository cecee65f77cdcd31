package io.stillpoint.tck.harness;

import java.time.Duration;

/**
 * Blocks commits inside the database after their last change and before they are acknowledged.
 * Closing the hold lets them finish.
 */
public interface CommitHold extends AutoCloseable {
  /**
   * Waits until a commit is blocked.
   *
   * @throws AssertionError if the timeout elapses first
   */
  void awaitHeld(Duration timeout);

  @Override
  void close();
}
