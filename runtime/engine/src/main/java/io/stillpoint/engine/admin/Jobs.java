package io.stillpoint.engine.admin;

import java.util.List;
import java.util.function.Predicate;

/**
 * Reports and cancels the backups, restores, imports and exports of all servers. Methods block and
 * throw {@link AdminException}. Thread-safe.
 */
@org.osgi.annotation.versioning.ProviderType
public interface Jobs {
  /**
   * Returns the unfinished jobs and those that finished in the last day, oldest first, followed by
   * the index backfills and TTL jobs that have a problem.
   */
  List<JobSummary> list();

  /**
   * Waits for a job to finish, and returns its latest state.
   *
   * @param keepWaiting called about once a second; returns false to stop waiting
   */
  JobSummary await(String id, Predicate<JobSummary> keepWaiting);

  /**
   * Asks a job to stop and remove its partial work. A job that has passed its commit point
   * completes instead.
   */
  void cancel(String id);
}
