package io.stillpoint.console.backup;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.backup.admin.Backups;
import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.job.JobDisplay;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.engine.admin.JobState.Stage;
import io.stillpoint.engine.admin.JobSummary;
import io.stillpoint.engine.admin.Jobs;
import java.util.Optional;
import org.osgi.service.component.annotations.Reference;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Base class of commands that start a job and follow it. The job continues if the shell closes. */
abstract class JobCommand extends ShellCommand {
  @Reference volatile Optional<Backups> backupService;
  @Reference volatile Optional<Jobs> jobService;

  @Option(names = "--no-wait", description = "Return as soon as the job has started.")
  boolean noWait;

  @Mixin OutputFormat output;

  /** Starts the job and returns its ID. */
  abstract String start();

  /** Describes the result of the completed job. */
  String describe(Backups backups, JobSummary job) {
    return "Table '%s' is ACTIVE: %s.\n%s"
        .formatted(job.table(), JobDisplay.formatProgress(job), job.problem().orElse(""))
        .strip();
  }

  /** Returns the output for the completed job. */
  String render(JobSummary job) {
    return output.render(job, result -> describe(require(backupService), result));
  }

  @Override
  protected String execute() {
    String id = start();
    JobSummary job = follow(id);
    if (job.finished() && job.stage() != Stage.COMPLETED) {
      String text = output.render(job, failed -> "");
      throw job.stage() == Stage.CANCELED
          ? CommandException.canceled(text, JobDisplay.notCompleted(job))
          : CommandException.failedWithOutput(text, JobDisplay.notCompleted(job));
    }
    if (job.finished() && !noWait) {
      return render(job);
    }
    // Scripts get the job and its ID, however soon it has ended.
    String state = job.finished() ? "has completed" : "is running";
    return output.render(job, _ -> "Job " + id + " " + state + "; see job:list.");
  }

  /** Shows the progress of a job until it ends, unless the user does not wait. */
  final JobSummary follow(String id) {
    Jobs jobs = require(jobService);
    return noWait ? jobs.await(id, running -> false) : JobDisplay.follow(jobs, id);
  }
}
