package io.stillpoint.console.job;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.NeedsNoGrant;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.engine.admin.Jobs;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Cancels a job. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("job:cancel")
@NeedsNoGrant
@Command(
    header = "Cancels a job and removes its partial files or table.",
    description = "A rollout is reverted, or halted if it cannot be.",
    footer = "  job:cancel 01798178400000-5f3a9c1e")
public final class JobCancel extends ShellCommand {
  @Reference volatile Optional<Jobs> jobService;

  @Parameters(paramLabel = "JOB", description = "An ID from job:list.")
  String id;

  @Override
  protected String execute() {
    require(jobService).cancel(id);
    return "Canceling job " + id + "; see job:list.";
  }
}
