package io.stillpoint.console.job;

import io.stillpoint.console.command.ProgressBar;
import io.stillpoint.console.command.ProgressBar.Unit;
import io.stillpoint.console.output.Formats;
import io.stillpoint.console.output.TextTable;
import io.stillpoint.engine.admin.JobSummary;
import io.stillpoint.engine.admin.Jobs;
import java.util.List;

/** Formats and follows jobs for the shell's commands. */
public final class JobDisplay {
  private JobDisplay() {}

  /**
   * Shows a job's progress while it is in progress and the shell is open. Call it on the command's
   * thread.
   *
   * @return the job's latest state
   */
  public static JobSummary follow(Jobs jobs, String id) {
    return jobs.await(id, JobDisplay::showProgress);
  }

  /** Returns false if the shell has closed. */
  private static boolean showProgress(JobSummary job) {
    // An operator who interrupts the wait needs the ID for job:wait or job:cancel.
    String activity =
        "%s %s (job %s), %s"
            .formatted(job.table(), job.kind(), job.id(), Formats.words(job.state().name()));
    return ProgressBar.show(
        activity, job.progress(), Unit.ITEMS, ProgressBar.sizeNote(job.bytes()) + job.problem());
  }

  /** Formats jobs as a table with one row each. */
  public static String formatTable(List<JobSummary> jobs) {
    TextTable text =
        new TextTable("ID", "KIND", "TABLE", "STATE", "STARTED", "PROGRESS", "PROBLEM");
    for (JobSummary job : jobs) {
      text.row(
          job.id(),
          job.kind(),
          job.table(),
          Formats.words(job.state().name()),
          Formats.time(job.startedAt()),
          formatProgress(job),
          job.problem());
    }
    return jobs.isEmpty() ? "No jobs in the last day." : text.toString();
  }

  /** Formats what a finished job has done, or how far an unfinished one has come. */
  public static String formatProgress(JobSummary job) {
    String size = job.bytes() > 0 ? " (" + Formats.bytes(job.bytes()) + ")" : "";
    return job.finished()
        ? Formats.count(job.progress().done(), "item")
            + size
            + ", "
            + Formats.count(job.progress().perSecond())
            + " items/s"
        : ProgressBar.describe(job.progress(), Unit.ITEMS) + size;
  }

  /** Says why a job did not complete. */
  public static String notCompleted(JobSummary job) {
    String reason =
        job.problem().isEmpty()
            ? "It is " + Formats.words(job.state().name()) + "."
            : job.problem();
    return "The " + job.kind() + " of '" + job.table() + "' did not complete: " + reason;
  }
}
