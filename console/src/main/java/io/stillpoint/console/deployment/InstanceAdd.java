package io.stillpoint.console.deployment;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.job.RolloutOption;
import java.util.ArrayList;
import java.util.List;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Adds a shared instance. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("instance:add")
@Command(
    header = "Adds a backend instance to all servers.",
    description =
        "Tests the connection before anything is saved. Each server resolves the references to secrets by itself.",
    footer = {
      "  instance:add main --backend postgres host=db.example.org database=tables user=app password=env:PG"
    })
public final class InstanceAdd extends ConfigurationCommand {
  @Parameters(index = "0", paramLabel = "NAME", description = "The instance's name.")
  String name;

  @Parameters(
      index = "1..*",
      paramLabel = "KEY=VALUE",
      description = "Settings, as instance:help lists them.")
  List<String> settings = new ArrayList<>();

  @Option(
      names = "--backend",
      required = true,
      paramLabel = "BACKEND",
      description = "An installed backend.")
  String backend = "";

  @Mixin RolloutOption rollout;

  @Override
  protected String execute() {
    String job = configuration().addInstance(name, backend, edit(settings, List.of()));
    return "Added the instance '" + name + "'. " + rollout.follow(require(jobService), job);
  }
}
