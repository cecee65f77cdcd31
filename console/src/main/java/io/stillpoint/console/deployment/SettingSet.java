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

/** Sets shared settings. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("setting:set")
@Command(
    header = "Changes settings on all servers.",
    footer = {
      "  setting:set default=main enforceCapacity=true",
      "  setting:set backup.store=s3://backups/stillpoint"
    })
public final class SettingSet extends ConfigurationCommand {
  @Parameters(
      arity = "1..*",
      paramLabel = "KEY=VALUE",
      description = "Settings, as setting:help lists them.")
  List<String> settings;

  @Mixin RolloutOption rollout;

  @Override
  protected String execute() {
    String job = configuration().changeSettings(edit(settings, List.of()));
    return "Changed the settings. " + rollout.follow(require(jobService), job);
  }
}
