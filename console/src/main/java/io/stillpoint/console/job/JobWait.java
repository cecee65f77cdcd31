package io.stillpoint.console.job;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ReadOnlyCommand;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.engine.admin.JobSummary;
import io.stillpoint.engine.admin.Jobs;
import io.stillpoint.engine.admin.Problem;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Follows a job of any kind. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("job:wait")
@Command(
    header = "Shows a job's progress until it ends.",
    description =
        "Exits with status 1 if the job fails, is canceled, needs an operator or finds mismatches. Also returns once a job only keeps up with its table, as TTL deletion and a following migration do; the status is 1 if it is failing.",
    footer = "  job:wait 01798178400000-5f3a9c1e")
public final class JobWait extends ReadOnlyCommand {
  @Reference volatile Optional<Jobs> jobService;

  @Parameters(paramLabel = "JOB", description = "An ID from job:list.")
  String id;

  @Mixin OutputFormat output;

  @Override
  protected String execute() {
    JobSummary job = JobDisplay.follow(require(jobService), id);
    String text = output.render(job, last -> JobDisplay.formatTable(List.of(last)));
    return switch (job.stage()) {
      case COMPLETED -> {
        if (job.problemCode() == Problem.Code.MISMATCHES) {
          throw CommandException.failedWithOutput(text, job.problem().orElse(""));
        }
        yield text;
      }
      case CONTINUOUS -> {
        if (job.stalled() || job.problemCode() == Problem.Code.FAILURE) {
          throw CommandException.failedWithOutput(
              text, "The job is not keeping up. " + job.problem().orElse(""));
        }
        yield text;
      }
      case FAILED, CANCELED, HALTED ->
          throw CommandException.failedWithOutput(text, JobDisplay.notCompleted(job));
      case QUEUED, RUNNING -> throw CommandException.failed("Stopped waiting; see job:list.");
    };
  }
}
