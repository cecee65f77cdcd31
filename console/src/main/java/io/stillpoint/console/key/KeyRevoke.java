package io.stillpoint.console.key;

import io.stillpoint.console.command.Shell;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.engine.admin.AccessKeys;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Revokes an access key. */
@Command(
    name = "key:revoke",
    header = "Revokes an access key permanently.",
    description = "Requests must still be signed after the last key is revoked.",
    footer = "  key:revoke shop")
public final class KeyRevoke extends ShellCommand {
  @Parameters(paramLabel = "KEY", description = "The key's name or access key ID.")
  String key;

  @Mixin OutputFormat output;

  @Override
  protected String execute(Shell shell) {
    return output.render(
        shell.service(AccessKeys.class).revoke(key),
        revoked ->
            "Revoked the key '%s'. Servers that reach the metadata store reject it within 10 s."
                .formatted(revoked.name()));
  }
}
