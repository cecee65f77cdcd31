package io.stillpoint.console.job;

import io.stillpoint.console.command.ProgressBar;
import io.stillpoint.console.command.ProgressBar.Unit;
import io.stillpoint.console.output.Formats;
import io.stillpoint.console.output.TextTable;
import io.stillpoint.engine.admin.JobSummary;
import io.stillpoint.engine.admin.Jobs;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
    // A narrow terminal cuts the line, so the numbers and any problem come first.
    String problem = job.problem().map(text -> text + " ").orElse("");
    String subject =
        "(%s, job %s)"
            .formatted(job.hasTable() ? job.table() + " " + job.kind() : job.kind(), job.id());
    return ProgressBar.show(
        Formats.words(job.state().name()),
        job.progress(),
        unitOf(job),
        problem + ProgressBar.sizeNote(job.bytes()) + subject);
  }

  /** Formats jobs as a table with one row each. */
  public static String formatTable(List<JobSummary> jobs) {
    // The table leaves out an empty column.
    boolean severalAccounts =
        jobs.stream()
                .map(JobSummary::account)
                .filter(account -> !account.isEmpty())
                .distinct()
                .count()
            > 1;
    TextTable text =
        new TextTable("ID", "KIND", "ACCOUNT", "TABLE", "STATE", "STARTED", "PROGRESS", "PROBLEM");
    for (JobSummary job : jobs) {
      text.row(
          job.id(),
          describeKind(job),
          severalAccounts ? job.account() : "",
          job.table(),
          Formats.words(job.state().name()),
          Formats.time(job.startedAt()),
          formatProgress(job),
          job.problem().orElse(""));
    }
    return jobs.isEmpty() ? "No jobs in the last day." : text.toString();
  }

  /** A rollout has no table, so only its title tells it from the others. */
  private static String describeKind(JobSummary job) {
    String title = job.title();
    return isRollout(job)
        ? Character.toLowerCase(title.charAt(0)) + title.substring(1)
        : job.kind();
  }

  /** Formats what a finished job has done, or how far an unfinished one has come. */
  public static String formatProgress(JobSummary job) {
    if (!job.hasTable() && job.progress().done() == 0) {
      // Work on a whole instance counts no items.
      return job.bytes() > 0 ? Formats.bytes(job.bytes()) : "";
    }
    String size = job.bytes() > 0 ? " (" + Formats.bytes(job.bytes()) + ")" : "";
    if (!job.finished() || unitOf(job) != Unit.ITEMS) {
      return ProgressBar.describe(job.progress(), unitOf(job)) + size;
    }
    long perSecond = job.progress().perSecond();
    String rate = perSecond > 0 ? ", " + Formats.count(perSecond) + " items/s" : "";
    return Formats.count(job.progress().done(), "item") + size + rate;
  }

  private static Unit unitOf(JobSummary job) {
    return isRollout(job) ? Unit.SERVERS : Unit.ITEMS;
  }

  private static boolean isRollout(JobSummary job) {
    return job.kind().equals("rollout");
  }

  /** Returns a new line for each job that a command has started. */
  public static String nameIds(Stream<String> ids) {
    return ids.distinct().map(id -> "\nJob: " + id).collect(Collectors.joining());
  }

  /** Says why a job did not complete. */
  public static String notCompleted(JobSummary job) {
    String reason = job.problem().orElse("It is " + Formats.words(job.state().name()) + ".");
    String ofTable = job.hasTable() ? " of '" + job.table() + "'" : "";
    return "The " + job.kind() + ofTable + " did not complete: " + reason;
  }
}
