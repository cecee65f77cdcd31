package io.stillpoint.engine.admin;

import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Reports and cancels the jobs of all kinds and all servers. Methods block and throw {@link
 * AdminException}. Thread-safe.
 */
@org.osgi.annotation.versioning.ProviderType
public interface Jobs {
  /** Matches the ID of every job. Other text need not be looked up. */
  Pattern ID_PATTERN = Pattern.compile("[\\w./-]{1,400}");

  /**
   * Returns the unfinished jobs, and those that finished in the last day if their kind keeps a
   * history. The oldest comes first.
   */
  List<JobSummary> list();

  /**
   * Waits while a job is {@linkplain JobState.Stage#isInProgress in progress}, and returns its
   * latest state. A job can be found for a day after its end.
   *
   * @param keepWaiting called about once a second; returns false to stop waiting
   */
  JobSummary await(String id, Predicate<JobSummary> keepWaiting);

  /**
   * Asks a job that allows {@link JobAction#CANCEL} to stop and remove its partial work. A job that
   * has passed its commit point completes instead.
   */
  void cancel(String id);
}
