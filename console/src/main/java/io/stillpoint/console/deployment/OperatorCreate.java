package io.stillpoint.console.deployment;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.engine.admin.Operators;
import io.stillpoint.engine.admin.Permission;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates a credential. This is the only time that its token is shown. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("operator:create")
@Command(
    header = "Creates a credential for remote commands and the web console.",
    description =
        "It works on every server until it is revoked. You can pass on only the grants that you have.",
    footer = {
      "  operator:create dashboard",
      "  operator:create ada --role administrator --install-code"
    })
public final class OperatorCreate extends ShellCommand {
  @Reference volatile Optional<Operators> operatorService;

  @Parameters(
      paramLabel = "NAME",
      description = "The operator's name, as the audit trail shows it.")
  String name;

  @Option(
      names = "--role",
      paramLabel = "ROLE",
      description = "viewer or administrator (default: ${DEFAULT-VALUE}).")
  String role = "viewer";

  @Option(
      names = "--read-items",
      description =
          "May read items. An administrator may then also create read-only keys and triggers.")
  boolean readItems;

  @Option(
      names = "--edit-items",
      description =
          "May also edit items, create and delete tables, create any key, role or issuer, change settings, and choose where data is stored.")
  boolean editItems;

  @Option(
      names = "--install-code",
      description = "May change plugins, which can do all that the server can.")
  boolean installCode;

  @Mixin OutputFormat output;

  record Created(String name, String token) {}

  @Override
  protected String execute() {
    Set<Permission> permissions = new HashSet<>(requiredGrants());
    permissions.addAll(
        switch (role) {
          case "viewer" -> Set.of(Permission.VIEW);
          case "administrator" -> Set.of(Permission.VIEW, Permission.ADMINISTER);
          default -> throw usageError("--role must be viewer or administrator.");
        });
    if ((installCode || editItems) && !permissions.contains(Permission.ADMINISTER)) {
      throw usageError(
          (installCode ? "--install-code" : "--edit-items") + " needs --role administrator.");
    }
    return output.render(
        new Created(name, require(operatorService).create(name, permissions)),
        created ->
            "Created the %s '%s'. Store the token now; it cannot be shown again.\n\nexport STILLPOINT_TOKEN=%s"
                .formatted(role, name, created.token()));
  }

  @Override
  protected Set<Permission> requiredGrants() {
    Set<Permission> grants = new HashSet<>();
    if (editItems) {
      grants.add(Permission.EDIT_ITEMS);
    }
    if (readItems || editItems) {
      grants.add(Permission.READ_ITEMS);
    }
    if (installCode) {
      grants.add(Permission.INSTALL_CODE);
    }
    return grants;
  }
}
