package io.stillpoint.console.backend;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ReadOnlyCommand;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.Formats;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.console.output.TextTable;
import io.stillpoint.engine.admin.BackendSummary;
import java.util.List;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists all instances, followed by the reason for each one that is not serving. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("backend:list")
@Command(header = "Lists the backend instances and their status.", footer = "  backend:list --json")
public final class BackendList extends ReadOnlyCommand {
  @Reference Instances instances;

  @Mixin OutputFormat output;

  @Override
  protected String execute() {
    return output.render(instances.list(), BackendList::format);
  }

  private static String format(List<BackendSummary> instances) {
    if (instances.isEmpty()) {
      return "No backend instances. Configure one in a file such as etc/io.stillpoint.sqlite-local.cfg.";
    }
    TextTable table = new TextTable("INSTANCE", "BACKEND", "STATUS", "HOME", "DURABLE", "BUNDLE");
    TextTable reasons = TextTable.fields();
    for (BackendSummary row : instances) {
      String durable =
          row.status() == BackendSummary.Status.ABSENT ? "" : Formats.yesNo(row.durable());
      table.row(
          row.instance(),
          row.backend(),
          row.status().name(),
          row.home() ? "yes" : "",
          durable,
          row.bundle());
      reasons.field(row.instance(), row.reason());
    }
    return TextTable.join(table, reasons);
  }
}
