package io.stillpoint.console.table;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ShellCommand;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Removes a resource policy, also one that has locked out every client. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("table:delete-policy")
@Command(
    header = "Removes the resource policy of a table or stream.",
    description = "Works even if the policy denies everything to everyone.",
    footer = "  table:delete-policy arn:aws:dynamodb:us-east-1:000000000000:table/Music")
public final class TableDeletePolicy extends ItemCommand {
  @Parameters(paramLabel = "ARN", description = "The ARN of the table or stream.")
  String arn;

  @Override
  protected String execute() {
    return require(itemService).deleteResourcePolicy(sender(), arn)
        ? "Removed the resource policy of " + arn + "."
        : arn + " has no resource policy.";
  }
}
