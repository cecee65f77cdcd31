package io.stillpoint.console.key;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.Formats;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.engine.admin.AccessKeys;
import io.stillpoint.engine.admin.AccessKeys.Unconfirmed;
import io.stillpoint.engine.admin.Permission;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Lists the stored records that the master key has not signed, or signs some of them. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("masterkey:confirm")
@Command(
    header = "Lists or signs the migrations and imports that lack a signature.",
    description =
        "Confirm a record only if you recognize every endpoint, reference and path in it. Someone with access to the database may have written it.",
    footer = {"  masterkey:confirm", "  masterkey:confirm 5f0c2a9e41d7b3688c1e07a4d92b6f13"})
public final class MasterKeyConfirm extends ShellCommand {
  @Reference volatile Optional<AccessKeys> keyService;

  @Parameters(
      paramLabel = "CODE",
      description = "The records to sign, as listed without arguments.")
  List<String> codes;

  @Mixin OutputFormat output;

  @Override
  protected String execute() {
    AccessKeys keys = require(keyService);
    if (codes == null) {
      return output.render(keys.listUnconfirmed(), MasterKeyConfirm::format);
    }
    keys.confirm(codes);
    return output.render(
        codes,
        signed ->
            "Signed " + Formats.count(signed.size(), "record") + ". Work resumes within 20 s.");
  }

  private static String format(List<Unconfirmed> records) {
    return records.isEmpty()
        ? "No record waits for confirmation."
        : records.stream()
            .map(each -> each.code() + "  " + each.record() + "\n  " + each.content())
            .collect(Collectors.joining("\n"));
  }

  @Override
  protected boolean isReadOnly() {
    return codes == null;
  }

  /** A record can name any secret and file. */
  @Override
  protected Set<Permission> requiredGrants() {
    return codes == null ? Set.of() : Set.of(Permission.SERVER_SHELL);
  }
}
