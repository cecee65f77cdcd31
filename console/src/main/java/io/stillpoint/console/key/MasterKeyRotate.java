package io.stillpoint.console.key;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.NeedsNoGrant;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.engine.admin.AccessKeys;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;

/** Rotates the master key. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("masterkey:rotate")
@NeedsNoGrant
@Command(
    header = "Encrypts the access keys under a new master key.",
    description =
        "Clients keep their keys. The new master key is newMasterKey=, or else generated.",
    footer = "  masterkey:rotate")
public final class MasterKeyRotate extends ShellCommand {
  @Reference volatile Optional<AccessKeys> keyService;

  @Override
  protected String execute() {
    return require(keyService).rotateMasterKey();
  }
}
