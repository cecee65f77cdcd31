package io.stillpoint.console.backup;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ProgressBar;
import io.stillpoint.console.command.ProgressBar.Unit;
import io.stillpoint.console.command.ReadOnlyCommand;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.Formats;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.console.output.TextTable;
import io.stillpoint.engine.admin.JobSummary;
import io.stillpoint.engine.admin.Jobs;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists jobs with their progress. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("job:list")
@Command(
    header = "Lists the background jobs of all servers, with their progress.",
    description =
        "Covers backups, restores, imports, exports, verifications, swaps, migrations, index backfills and TTL deletion. Jobs on backups and verifications stay listed for a day after their end.",
    footer = "  job:list --json")
public final class JobList extends ReadOnlyCommand {
  @Reference volatile Optional<Jobs> jobService;

  @Mixin OutputFormat output;

  @Override
  protected String execute() {
    return output.render(require(jobService).list(), JobList::format);
  }

  static String format(List<JobSummary> jobs) {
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

  static String formatProgress(JobSummary job) {
    String size = job.bytes() > 0 ? " (" + Formats.bytes(job.bytes()) + ")" : "";
    return job.finished()
        ? Formats.count(job.progress().done(), "item")
            + size
            + ", "
            + Formats.count(job.progress().perSecond())
            + " items/s"
        : ProgressBar.describe(job.progress(), Unit.ITEMS) + size;
  }
}
