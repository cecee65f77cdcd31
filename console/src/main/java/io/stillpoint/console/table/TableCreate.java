package io.stillpoint.console.table;

import static io.stillpoint.console.command.Services.require;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.Document;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.command.TableKey;
import io.stillpoint.console.output.Json;
import io.stillpoint.engine.admin.Tables;
import io.stillpoint.support.concurrent.Wait;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates a table, and waits so that the next command of a script can write to it. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("table:create")
@Command(
    header = "Creates an empty table.",
    description =
        "Waits up to a minute until the table is active. With --key, it has on-demand capacity.",
    footer = {
      "  table:create Music --key Artist:S,Title:S",
      "  table:create Music --definition music-table.json"
    })
public final class TableCreate extends ItemCommand {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  @Reference volatile Optional<Tables> tableService;

  @Parameters(paramLabel = "NEW_TABLE", description = "The table to create.")
  String table;

  @Option(names = "--key", paramLabel = "KEY", description = TableKey.DESCRIPTION)
  @Nullable String key;

  @Option(
      names = "--definition",
      paramLabel = "FILE",
      description = "A CreateTable request, such as one with indexes: a file, or the JSON itself.")
  @Nullable Document definition;

  @Override
  protected String execute() {
    String request = request().put("TableName", table).toString();
    require(itemService).createTable(sender(), request);
    if (!Wait.until(Deadline.after(TIMEOUT), POLL_INTERVAL, this::isActive)) {
      throw CommandException.failed(
          "The table '" + table + "' is still being created. Run table:list to see its status.");
    }
    return "Created the table '" + table + "'.";
  }

  private ObjectNode request() {
    try {
      if (Json.read(definitionText()) instanceof ObjectNode request) {
        return request;
      }
    } catch (IllegalArgumentException e) {
      // The parser's message would quote a file that may be something else.
    }
    throw usageError("The table's definition is not a JSON object.");
  }

  private String definitionText() {
    if (key != null && definition == null) {
      return TableKey.toDefinition(key);
    } else if (definition != null && key == null) {
      return definition.text(invoker());
    }
    throw usageError("Specify either --key or --definition.");
  }

  private boolean isActive() {
    JsonNode description = Json.read(require(tableService).describeJson(account.id(), table));
    return description.at("/Table/TableStatus").asText().equals("ACTIVE");
  }
}
