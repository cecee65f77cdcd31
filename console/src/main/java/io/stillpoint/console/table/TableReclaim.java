package io.stillpoint.console.table;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.NeedsNoGrant;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.engine.admin.Tables;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Deletes orphans and fails if any of them had to be skipped (DROP-11). */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("table:reclaim")
@NeedsNoGrant
@Command(
    header = "Permanently deletes orphans listed by table:orphans.",
    description =
        "An orphaned table (NAME/ID) is deleted with all its items. Data that now belongs to a table, is in use or has deletion protection is skipped.",
    footer = "  table:reclaim main t_0f3c5a17d2b94e6c8a1b2c3d4e5f6071_items")
public final class TableReclaim extends ShellCommand {
  @Reference volatile Optional<Tables> tableService;

  @Parameters(
      index = "0",
      paramLabel = "INSTANCE",
      description = "The instance that holds the orphans.")
  String instance;

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "ORPHAN",
      description = "Names from table:orphans.")
  List<String> orphans;

  @Override
  protected String execute() {
    List<String> deleted = require(tableService).reclaim(instance, orphans);
    List<String> skipped = orphans.stream().filter(name -> !deleted.contains(name)).toList();
    String report = deleted.isEmpty() ? "" : "Deleted: " + String.join(", ", deleted);
    if (!skipped.isEmpty()) {
      throw CommandException.failedWithOutput(
          report,
          "Skipped (part of a table, in use, protected or not found): "
              + String.join(", ", skipped)
              + ". Run table:orphans to see what remains.");
    }
    return report;
  }
}
