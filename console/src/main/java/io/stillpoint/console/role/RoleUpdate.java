package io.stillpoint.console.role;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.engine.admin.RoleDefinition;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Replaces parts of a role. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("role:update")
@Command(
    header = "Changes a role, also for its current keys and sessions.",
    description =
        "--policy replaces all policies, and --tag all tags. What you omit stays as it is.",
    footer = "  role:update shop --policy shop-policy.json")
public final class RoleUpdate extends RoleCommand {
  @Mixin RoleOptions options;

  @Option(names = "--no-trust", description = "Remove the trust policy. Current sessions continue.")
  boolean noTrust;

  @Option(names = "--no-tags", description = "Remove all tags.")
  boolean noTags;

  @Override
  protected String execute() {
    UnaryOperator<RoleDefinition> given = options.read(invoker());
    StringJoiner lines =
        new StringJoiner("\n")
            .add(
                "Updated the role '%s'. Servers that reach the metadata store follow within 10 s."
                    .formatted(name));
    roles()
        .updateRole(account, name, role -> withoutRemoved(given.apply(role)))
        .forEach(lines::add);
    return lines.toString();
  }

  private RoleDefinition withoutRemoved(RoleDefinition role) {
    return new RoleDefinition(
        account,
        name,
        role.policies(),
        noTrust ? Optional.empty() : role.trust(),
        noTags ? Map.of() : role.tags(),
        role.maxSession());
  }
}
