package io.stillpoint.console.job;

import io.stillpoint.console.command.CommandException;
import io.stillpoint.engine.admin.JobState;
import io.stillpoint.engine.admin.JobSummary;
import io.stillpoint.engine.admin.Jobs;
import picocli.CommandLine.Option;

/** The {@code --no-wait} option of commands that change all servers. */
public final class RolloutOption {
  @Option(names = "--no-wait", description = "Return once this server has made the change.")
  boolean noWait;

  /**
   * Follows a rollout unless the option is given, and returns a sentence about it.
   *
   * @throws CommandException if it does not complete
   */
  public String follow(Jobs jobs, String id) {
    if (noWait) {
      return "Any other servers follow; see job:wait " + id + ".";
    }
    JobSummary job = JobDisplay.follow(jobs, id);
    if (job.stage().isInProgress()) {
      throw CommandException.failed("Stopped waiting; see job:wait " + id + ".");
    } else if (job.stage() != JobState.Stage.COMPLETED) {
      throw CommandException.failed("The rollout did not complete. " + job.problem().orElse(""));
    }
    return "All running servers have the change.";
  }
}
