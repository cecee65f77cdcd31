package io.stillpoint.console.deployment;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.job.RolloutOption;
import java.util.List;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Removes shared settings. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("setting:unset")
@Command(
    header = "Removes shared settings from all servers.",
    footer = {"  setting:unset enforceCapacity"})
public final class SettingUnset extends ConfigurationCommand {
  @Parameters(arity = "1..*", paramLabel = "KEY", description = "Keys, as setting:list shows them.")
  List<String> keys;

  @Mixin RolloutOption rollout;

  @Override
  protected String execute() {
    String job = configuration().changeSettings(edit(List.of(), keys));
    return "Changed the settings. " + rollout.follow(require(jobService), job);
  }
}
