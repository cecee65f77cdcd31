package io.stillpoint.tck.harness;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Pauses one backend call at a {@link PausePoint}. The backend's thread calls {@link #hold}; the
 * test calls the other methods.
 */
public final class Pause {
  /** A call that is never resumed fails after this time, so that the test cannot hang. */
  private static final Duration MAX_PAUSE = Duration.ofSeconds(60);

  private final PausePoint point;
  private final CountDownLatch reached = new CountDownLatch(1);
  private final CountDownLatch resumed = new CountDownLatch(1);

  public Pause(PausePoint point) {
    this.point = point;
  }

  /** Blocks the calling thread until the test resumes it. */
  public void hold() {
    reached.countDown();
    try {
      if (!resumed.await(MAX_PAUSE.toSeconds(), TimeUnit.SECONDS)) {
        throw new AssertionError(
            "the test did not resume the call paused at " + point + " within " + MAX_PAUSE);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Waits until a call reaches the pause point.
   *
   * @throws AssertionError if the timeout elapses first
   */
  public void awaitReached(Duration timeout) {
    try {
      if (!reached.await(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
        throw new AssertionError("no call reached " + point + " within " + timeout);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted while waiting for a call at " + point, e);
    }
  }

  /** Resumes the call. Idempotent, and may be called before the pause point is reached. */
  public void resume() {
    resumed.countDown();
  }
}
