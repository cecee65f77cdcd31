package io.stillpoint.console.key;

import io.stillpoint.console.command.ReadOnlyCommand;
import io.stillpoint.console.command.Shell;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.console.output.TextTable;
import io.stillpoint.engine.admin.AccessKeys;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists the access keys of all accounts. */
@Command(
    name = "key:list",
    header = "Lists the access keys, without their secrets.",
    footer = "  key:list --json")
public final class KeyList extends ReadOnlyCommand {
  @Mixin OutputFormat output;

  @Override
  protected String execute(Shell shell) {
    return output.render(shell.service(AccessKeys.class).list(), KeyList::format);
  }

  private static String format(List<AccessKeys.Summary> keys) {
    TextTable text =
        new TextTable("NAME", "ACCESS KEY ID", "ACCOUNT", "ROLE", "TABLES", "CREATED", "STATUS");
    for (AccessKeys.Summary key : keys) {
      text.row(
          key.name(),
          key.accessKeyId(),
          key.account(),
          key.role(),
          key.tables().isEmpty() ? "*" : String.join(",", key.tables()),
          key.created().toString(),
          key.revoked() ? "revoked" : "active");
    }
    return keys.isEmpty() ? "No access keys. Run key:create to add one." : text.toString();
  }
}
