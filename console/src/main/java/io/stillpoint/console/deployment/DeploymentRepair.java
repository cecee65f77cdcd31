package io.stillpoint.console.deployment;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.engine.admin.Deployment;
import io.stillpoint.engine.admin.Permission;
import java.util.Optional;
import java.util.Set;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Stores this server's copy of the deployment record again. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("deployment:repair")
@Command(
    header = "Restores the shared plugins, settings and operators from this server.",
    description =
        "Use it if health:check says that the deployment record is refused, as after a restore of the home instance's database. Run it on a server that was up to date.",
    footer = {"  deployment:repair"})
public final class DeploymentRepair extends ShellCommand {
  @Reference volatile Optional<Deployment> deploymentService;

  @Option(
      names = "--yes",
      description = "Proceed even if this server has no copy, and so declare nothing.")
  boolean confirmed;

  @Override
  protected String execute() {
    Deployment deployment = require(deploymentService);
    if (deployment.lastKnown().revision() == 0 && !confirmed) {
      throw CommandException.failed(
          "This server has no copy of the record. Run the command on another one. If none has a copy, add --yes to store an empty record.");
    }
    deployment.repair();
    return "The metadata store has this server's copy again.";
  }

  /** An outdated copy may still accept a revoked credential. */
  @Override
  protected Set<Permission> requiredGrants() {
    return Set.of(Permission.SERVER_SHELL);
  }
}
