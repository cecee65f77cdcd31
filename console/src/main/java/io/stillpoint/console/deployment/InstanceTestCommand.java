package io.stillpoint.console.deployment;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.engine.admin.Permission;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Tests an instance or its proposed settings. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("instance:test")
@Command(
    header = "Tests an instance, or settings for one, from this server.",
    description =
        "Saves nothing, but a backend may create its schema or file. Without settings, it runs the compatibility check on the running instance.",
    footer = {
      "  instance:test main",
      "  instance:test next --backend postgres host=db2.example.org database=tables user=app"
    })
public final class InstanceTestCommand extends ConfigurationCommand {
  @Parameters(index = "0", paramLabel = "INSTANCE", description = "The instance's name.")
  String name;

  @Parameters(
      index = "1..*",
      paramLabel = "KEY=VALUE",
      description = "Settings, as instance:help lists them.")
  List<String> settings = new ArrayList<>();

  @Option(names = "--unset", paramLabel = "KEY", description = "Return a setting to its default.")
  List<String> unset = new ArrayList<>();

  @Option(
      names = "--backend",
      paramLabel = "BACKEND",
      description = "The backend of an instance that does not exist yet.")
  @Nullable String backend;

  @Override
  protected String execute() {
    configuration().testInstance(name, Optional.ofNullable(backend), edit(settings, unset));
    return "The test of '" + name + "' passed.";
  }

  @Override
  protected Set<Permission> requiredGrants() {
    return backend == null && settings.isEmpty() && unset.isEmpty()
        ? Set.of()
        : super.requiredGrants();
  }
}
