package io.stillpoint.console.deployment;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.NeedsNoGrant;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.job.RolloutOption;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Removes a shared instance. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("instance:remove")
@NeedsNoGrant
@Command(
    header = "Removes an instance without tables from all servers.",
    description = "Its database is not deleted.",
    footer = {"  instance:remove main"})
public final class InstanceRemove extends ConfigurationCommand {
  @Parameters(index = "0", paramLabel = "INSTANCE", description = "The instance's name.")
  String name;

  @Mixin RolloutOption rollout;

  @Override
  protected String execute() {
    String job = configuration().removeInstance(name);
    String rolledOut = rollout.follow(require(jobService), job);
    return configuration().instances().stream()
            .filter(each -> each.name().equals(name))
            .findAny()
            .map(kept -> "Left the instance '" + name + "' to " + names(kept.owners()) + ". ")
            .orElse("Removed the instance '" + name + "'. ")
        + rolledOut;
  }
}
