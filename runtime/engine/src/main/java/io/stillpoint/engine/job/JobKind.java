package io.stillpoint.engine.job;

import io.stillpoint.api.coordination.Job;

/**
 * Associates a job queue with the handlers that execute its jobs.
 *
 * @param <H> the handler type
 */
public interface JobKind<H extends JobHandler> {
  /** Returns the queue name, which must be the same on every server of the cluster. */
  String queue();

  /**
   * Creates a handler that continues from {@link Job#progress}. Must be thread-safe and must not
   * block.
   *
   * @throws IllegalArgumentException if the payload cannot be decoded
   */
  H resume(Job job);
}
