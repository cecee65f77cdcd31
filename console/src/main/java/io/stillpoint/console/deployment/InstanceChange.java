package io.stillpoint.console.deployment;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.job.RolloutOption;
import io.stillpoint.engine.admin.Permission;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Changes a shared instance. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("instance:change")
@Command(
    header = "Changes settings of an instance on all servers.",
    description =
        "Tests them first. Each server then restarts the instance while its requests wait.",
    footer = {"  instance:change main connections=20 --unset port"})
public final class InstanceChange extends ConfigurationCommand {
  @Parameters(index = "0", paramLabel = "INSTANCE", description = "The instance's name.")
  String name;

  @Parameters(
      index = "1..*",
      paramLabel = "KEY=VALUE",
      description = "Settings, as instance:help lists them.")
  List<String> settings = new ArrayList<>();

  @Option(names = "--unset", paramLabel = "KEY", description = "Return a setting to its default.")
  List<String> unset = new ArrayList<>();

  @Mixin RolloutOption rollout;

  @Override
  protected String execute() {
    String job = configuration().changeInstance(name, edit(settings, unset));
    return "Changed the instance '" + name + "'. " + rollout.follow(require(jobService), job);
  }

  @Override
  protected Set<Permission> requiredGrants() {
    return Set.of(Permission.READ_ITEMS);
  }
}
