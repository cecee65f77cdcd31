package io.stillpoint.console.key;

import io.stillpoint.console.command.Shell;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.engine.admin.AccessKeys;
import picocli.CommandLine.Command;

/** Rotates the master key. */
@Command(
    name = "masterkey:rotate",
    header = "Encrypts the access keys under a new master key.",
    description =
        "Clients keep their keys. The new master key is newMasterKey=, or else generated.",
    footer = "  masterkey:rotate")
public final class MasterKeyRotate extends ShellCommand {
  @Override
  protected String execute(Shell shell) {
    return shell.service(AccessKeys.class).rotateMasterKey();
  }
}
