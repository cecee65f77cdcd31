package io.stillpoint.console.deployment;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Operators;
import io.stillpoint.engine.admin.Permission;
import java.util.Optional;
import java.util.Set;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Revokes a credential. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("operator:revoke")
@Command(
    header = "Revokes an operator's credential on all servers.",
    footer = {"  operator:revoke ada"})
public final class OperatorRevoke extends ShellCommand {
  @Reference volatile Optional<Operators> operatorService;

  @Parameters(
      paramLabel = "NAME",
      description = "The operator's name, as the audit trail shows it.")
  String name;

  @Override
  protected String execute() {
    try {
      require(operatorService).revoke(name);
    } catch (AdminException e) {
      throw CommandException.failed(
          "The revocation is not confirmed, so the token may still work. " + e.getMessage());
    }
    return "Revoked the credential of '" + name + "'.";
  }

  /** An administrator cannot lock out one who has more grants. */
  @Override
  protected Set<Permission> requiredGrants() {
    return require(operatorService).permissionsOf(name);
  }
}
