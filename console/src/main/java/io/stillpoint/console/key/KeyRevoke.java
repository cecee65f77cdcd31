package io.stillpoint.console.key;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.NeedsNoGrant;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.engine.admin.AccessKeys;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Revokes an access key. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("key:revoke")
@NeedsNoGrant
@Command(
    header = "Revokes an access key permanently.",
    description = "Requests must still be signed after the last key is revoked.",
    footer = "  key:revoke shop")
public final class KeyRevoke extends ShellCommand {
  @Reference volatile Optional<AccessKeys> keyService;

  @Parameters(paramLabel = "KEY", description = "The key's name or access key ID.")
  String key;

  @Mixin OutputFormat output;

  @Override
  protected String execute() {
    return output.render(
        require(keyService).revoke(key),
        revoked ->
            "Revoked the key '%s'. Servers that reach the metadata store reject it within 10 s."
                .formatted(revoked.name()));
  }
}
