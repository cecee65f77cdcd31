package io.stillpoint.console.backend;

import static io.stillpoint.console.command.Services.Provider.PLUGIN_MANAGER;
import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ReadOnlyCommand;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.Formats;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.console.output.TextTable;
import io.stillpoint.engine.admin.BackendSummary;
import io.stillpoint.plugins.PluginSummary;
import io.stillpoint.plugins.Plugins;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Lists all instances, followed by the reason for each one that is not serving. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("backend:list")
@Command(header = "Lists the backend instances and their status.", footer = "  backend:list --json")
public final class BackendList extends ReadOnlyCommand {
  @Reference Instances instances;

  @Reference volatile Optional<Plugins> pluginService;

  @Option(names = "--plugins", description = "List the installed bundles and their owners instead.")
  boolean plugins;

  @Mixin OutputFormat output;

  @Override
  protected String execute() {
    return plugins
        ? output.render(
            require(pluginService, PLUGIN_MANAGER).installed(), BackendList::formatPlugins)
        : output.render(instances.list(), BackendList::format);
  }

  private static String formatPlugins(List<PluginSummary> installed) {
    TextTable table = new TextTable("BACKEND", "BUNDLE", "VERSION", "OWNER", "FILE");
    TextTable notes = TextTable.fields();
    for (PluginSummary row : installed) {
      table.row(
          row.backend(),
          row.bundle(),
          row.version(),
          row.owner().orElseThrow().name().toLowerCase(Locale.ROOT),
          String.join(", ", row.files()));
      notes.field(row.backend(), String.join(" ", row.notes()));
    }
    return TextTable.join(table, notes);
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
