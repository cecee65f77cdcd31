package io.stillpoint.console.deployment;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.job.RolloutOption;
import io.stillpoint.engine.admin.Snapshots;
import io.stillpoint.plugins.SharedConfiguration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Changes an instance of the deployment, or the home. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("instance:change")
@Command(
    header = "Changes settings of an instance on all servers.",
    description =
        "Tests them first. Each server then restarts the instance while its requests wait, which ends a running snapshot:export. The home is changed only in this server's file, even while it is down.",
    footer = {"  instance:change main connections=20 --unset port"})
public final class InstanceChange extends ConfigurationCommand {
  @Reference volatile Optional<Snapshots> snapshotService;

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
    // Read first, because the change closes the snapshots.
    String warnings =
        snapshotService.map(Snapshots::list).orElse(List.of()).stream()
            .filter(snapshot -> snapshot.instance().equals(name))
            .map(snapshot ->
                "\nWarning: the instance's restart ends the snapshot of '%s' (%s). Check job:list."
                    .formatted(snapshot.table(), snapshot.purpose()))
            .collect(Collectors.joining());
    return change() + warnings;
  }

  private String change() {
    SharedConfiguration.Change change = configuration().changeInstance(name, edit(settings, unset));
    if (change instanceof SharedConfiguration.Change.Written written) {
      return "Changed the home instance '%s' in %s. Any other servers have their own file."
          .formatted(name, written.file());
    }
    String job = ((SharedConfiguration.Change.RolledOut) change).job();
    return "Changed the instance '" + name + "'. " + rollout.follow(require(jobService), job);
  }
}
