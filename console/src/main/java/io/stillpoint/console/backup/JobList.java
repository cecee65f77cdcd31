package io.stillpoint.console.backup;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ReadOnlyCommand;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.Formats;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.console.output.TextTable;
import io.stillpoint.engine.admin.JobSummary;
import io.stillpoint.engine.admin.Jobs;
import io.stillpoint.engine.admin.Progress;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists jobs with their progress. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("job:list")
@Command(
    header = "Lists running and recent backups, restores, imports and exports.",
    description =
        "Also lists verifications, and index backfills and TTL jobs that have a problem. For swaps, see swap:status.",
    footer = "  job:list --json")
public final class JobList extends ReadOnlyCommand {
  @Reference volatile Optional<Jobs> jobService;

  @Mixin OutputFormat output;

  @Override
  protected String execute() {
    return output.render(require(jobService).list(), JobList::format);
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
