package io.stillpoint.console.migration;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.AccountOption;
import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.Services;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.job.JobDisplay;
import io.stillpoint.console.output.Formats;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.console.output.TextTable;
import io.stillpoint.engine.admin.Permission;
import io.stillpoint.migration.admin.Migrations;
import io.stillpoint.migration.admin.Migrations.Plan;
import io.stillpoint.plugins.SharedConfiguration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Starts migrations, or checks whether they could start. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("migration:start")
@Command(
    header = "Copies live tables from another DynamoDB endpoint.",
    description =
        "The copy follows the source's stream and is read-only until migration:finish. The source is never changed. Without --access-key, the server uses the AWS SDK's default credentials.",
    footer = {
      "  migration:start Orders --from https://dynamodb.eu-west-1.amazonaws.com --dry-run",
      "  migration:start Orders Customers --from https://dynamodb.eu-west-1.amazonaws.com --rate 2000"
    })
public final class MigrationStart extends ShellCommand {
  @Reference volatile Optional<Migrations> migrationService;
  @Reference volatile Optional<SharedConfiguration> configurationService;

  @Parameters(arity = "1..*", paramLabel = "NAME", description = "The tables to copy.")
  List<String> tables;

  @Option(names = "--from", required = true, paramLabel = "URL", description = "The source.")
  String endpoint = "";

  @Option(
      names = "--streams-from",
      paramLabel = "URL",
      description = "The source's Streams endpoint (default: derived from --from).")
  String streamsEndpoint = "";

  @Option(
      names = "--region",
      paramLabel = "REGION",
      description = "The source's region (default: from --from, or us-east-1).")
  String region = "";

  @Option(names = "--access-key", paramLabel = "ID", description = "The source's access key ID.")
  String accessKey = "";

  @Option(
      names = "--secret-key",
      paramLabel = "REFERENCE",
      description = "Its secret, as file:PATH or env:NAME.")
  String secretKey = "";

  @Option(
      names = "--rate",
      paramLabel = "ITEMS",
      description = "Scan at most this many items per second of each table.")
  long rate;

  @Option(
      names = "--export",
      paramLabel = "FOLDER",
      description = "Load this export of the source instead of scanning it.")
  String export = "";

  @Option(names = "--as", paramLabel = "NEW_TABLE", description = "Give the copy another name.")
  String newName = "";

  @Option(
      names = "--on",
      paramLabel = "INSTANCE",
      description = "The instance for the copies (default: as for CreateTable).")
  String instance = "";

  @Option(
      names = "--dry-run",
      description = "Only check and estimate. Exit with status 1 if a table is blocked.")
  boolean dryRun;

  @Mixin AccountOption account;
  @Mixin OutputFormat output;

  @Override
  protected String execute() {
    if (invoker().isRemote()) {
      // Without a key, the source would get the server's own credentials.
      Map<String, String> source =
          new HashMap<>(
              Map.of("from", endpoint, "streams-from", streamsEndpoint, "secret-key", secretKey));
      source.values().removeIf(String::isEmpty);
      if (!secretKey.matches("|(env|file):.+")) {
        throw usageError("--secret-key must be file:PATH or env:NAME.");
      }
      require(configurationService, Services.Provider.PLUGIN_MANAGER)
          .requireAllowedRemotely(source);
    }
    Migrations migrations = require(migrationService);
    var request =
        new Migrations.Request(
            account.id(),
            tables,
            newName,
            instance,
            endpoint,
            streamsEndpoint,
            region,
            accessKey,
            secretKey,
            rate,
            export.isEmpty() ? "" : invoker().resolve(export).toString());
    List<Plan> plans = dryRun ? migrations.plan(request) : migrations.start(request);
    String blockers =
        plans.stream()
            .filter(plan -> plan.blocker().isPresent())
            .map(plan -> "Cannot migrate '" + plan.table() + "'. " + plan.blocker().orElseThrow())
            .collect(Collectors.joining("\n"));
    String report = output.render(plans, MigrationStart::format);
    if (!blockers.isEmpty()) {
      throw CommandException.failedWithOutput(report, blockers + "\nNothing was created.");
    }
    String next =
        dryRun
            ? "Nothing blocks the migration. Start it without --dry-run."
            : "Started. Follow it with migration:status --wait."
                + JobDisplay.nameIds(plans.stream().flatMap(plan -> plan.job().stream()));
    return output.isJson() ? report : report + "\n" + next;
  }

  private static String format(List<Plan> plans) {
    TextTable table = new TextTable("TABLE", "ON", "#ITEMS", "#SIZE", "#READ UNITS", "#TIME");
    TextTable notes = TextTable.fields();
    for (Plan plan : plans) {
      if (!plan.instance().isEmpty()) {
        table.row(
            plan.table(),
            plan.instance(),
            Formats.count(plan.items()),
            Formats.bytes(plan.bytes()),
            Formats.count(plan.readUnits()),
            Formats.duration(plan.time()));
        plan.notes().forEach(note -> notes.field(plan.table(), note));
      }
    }
    return TextTable.join(table, notes);
  }

  @Override
  protected Set<Permission> requiredGrants() {
    return export.isEmpty() ? super.requiredGrants() : Set.of(Permission.SERVER_SHELL);
  }
}
