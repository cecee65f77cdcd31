package io.stillpoint.console.backup;

import io.stillpoint.console.command.ReadOnlyCommand;
import io.stillpoint.console.command.Shell;
import io.stillpoint.console.output.Formats;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.console.output.TextTable;
import io.stillpoint.engine.admin.JobSummary;
import io.stillpoint.engine.admin.Jobs;
import io.stillpoint.engine.admin.Progress;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists jobs with their progress. */
@Command(
    name = "job:list",
    header = "Lists running and recent backups, restores, imports and exports.",
    description =
        "Also lists verifications, and index backfills and TTL jobs that have a problem. For swaps, see swap:status.",
    footer = "  job:list --json")
public final class JobList extends ReadOnlyCommand {
  @Mixin OutputFormat output;

  @Override
  protected String execute(Shell shell) {
    return output.render(shell.service(Jobs.class).list(), JobList::format);
  }

  private static String format(List<JobSummary> jobs) {
    TextTable text =
        new TextTable("ID", "KIND", "TABLE", "STATE", "STARTED", "PROGRESS", "PROBLEM");
    for (JobSummary job : jobs) {
      text.row(
          job.id(),
          job.kind(),
          job.table(),
          Formats.words(job.state()),
          Formats.time(job.startedAt()),
          formatProgress(job),
          job.problem());
    }
    return jobs.isEmpty() ? "No jobs in the last day." : text.toString();
  }

  static String formatProgress(JobSummary job) {
    Progress progress = job.progress();
    return "%s%s, %s items/s%s"
        .formatted(
            Formats.count(progress.done(), "item"),
            job.kind().equals("verify") ? "" : " (" + Formats.bytes(job.bytes()) + ")",
            Formats.count(progress.perSecond()),
            progress.secondsLeft().isPresent()
                ? ", about " + Formats.seconds(progress.secondsLeft()) + " left"
                : "");
  }
}
