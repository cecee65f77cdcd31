package io.stillpoint.console.backup;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.backup.admin.TableVerifier;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ReadOnlyCommand;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.Formats;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.console.output.TextTable;
import io.stillpoint.engine.admin.Permission;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Shows the results of verifications, including scheduled ones. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("table:verifications")
@Command(
    header = "Shows each table's last verification, and the keys that mismatched.",
    footer = "  table:verifications --json")
public final class TableVerifications extends ReadOnlyCommand {
  @Reference volatile Optional<TableVerifier> verifierService;

  @Mixin OutputFormat output;

  @Override
  protected String execute() {
    return output.render(require(verifierService).list(), TableVerifications::format);
  }

  static String format(List<TableVerifier.Summary> results) {
    TextTable text =
        new TextTable("ACCOUNT", "TABLE", "SCOPE", "STARTED", "#ITEMS", "#MISMATCHES", "#REPAIRED");
    StringBuilder findings = new StringBuilder();
    for (TableVerifier.Summary last : results) {
      text.row(
          last.account(),
          last.table(),
          last.scope().label(),
          Formats.time(last.time()),
          Formats.count(last.items()),
          Formats.count(last.mismatches()),
          Formats.count(last.repaired()));
      last.findings().forEach(line -> findings.append("\n" + last.table() + ": " + line));
    }
    return results.isEmpty() ? "No table has been verified." : text.toString() + findings;
  }

  /** The findings name the keys of items. */
  @Override
  protected Set<Permission> requiredGrants() {
    return Set.of(Permission.READ_ITEMS);
  }
}
