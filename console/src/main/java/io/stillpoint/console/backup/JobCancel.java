package io.stillpoint.console.backup;

import io.stillpoint.console.command.Shell;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.engine.admin.Jobs;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Cancels a job. */
@Command(
    name = "job:cancel",
    header = "Cancels a job and removes its partial files or table.",
    footer = "  job:cancel 01798178400000-5f3a9c1e")
public final class JobCancel extends ShellCommand {
  @Parameters(paramLabel = "JOB", description = "An ID from job:list.")
  String id;

  @Override
  protected String execute(Shell shell) {
    shell.service(Jobs.class).cancel(id);
    return "Canceling job " + id + "; see job:list.";
  }
}
