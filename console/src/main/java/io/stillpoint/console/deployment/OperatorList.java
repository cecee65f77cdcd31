package io.stillpoint.console.deployment;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ReadOnlyCommand;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.Formats;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.console.output.TextTable;
import io.stillpoint.engine.admin.Operators;
import io.stillpoint.engine.admin.Permission;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists the credentials. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("operator:list")
@Command(
    header = "Lists the operators' credentials, without their tokens.",
    footer = {"  operator:list --json"})
public final class OperatorList extends ReadOnlyCommand {
  @Reference volatile Optional<Operators> operatorService;

  @Mixin OutputFormat output;

  @Override
  protected String execute() {
    return output.render(require(operatorService).list(), OperatorList::format);
  }

  private static String format(List<Operators.Operator> operators) {
    TextTable table =
        new TextTable("NAME", "ROLE", "READS ITEMS", "EDITS ITEMS", "INSTALLS CODE", "CREATED");
    for (Operators.Operator each : operators) {
      Set<Permission> may = each.permissions();
      table.row(
          each.name(),
          may.contains(Permission.ADMINISTER) ? "administrator" : "viewer",
          Formats.yesNo(may.contains(Permission.READ_ITEMS)),
          Formats.yesNo(may.contains(Permission.EDIT_ITEMS)),
          Formats.yesNo(may.contains(Permission.INSTALL_CODE)),
          Formats.time(each.created()));
    }
    return operators.isEmpty() ? "No operators. Run operator:create to add one." : table.toString();
  }
}
