package io.stillpoint.console.trigger;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.AccountOption;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.Services;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.engine.admin.Permission;
import io.stillpoint.plugins.SharedConfiguration;
import io.stillpoint.support.config.SecretReference;
import io.stillpoint.triggers.admin.Triggers;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates a trigger. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("trigger:create")
@Command(
    header = "Posts a table's stream to a URL, as Lambda's events.",
    description =
        "Each record arrives at least once, and in order for its item. One that the function keeps failing on blocks its shard, unless there is a dead-letter table.",
    footer =
        "  trigger:create Music --url http://127.0.0.1:9000/2015-03-31/functions/function/invocations")
public final class TriggerCreate extends ShellCommand {
  private static final int DEFAULT_RETRIES = 5;

  @Reference volatile Optional<Triggers> triggerService;

  @Reference volatile Optional<SharedConfiguration> configurationService;

  @Parameters(paramLabel = "TABLE", description = "A table with a stream.")
  String table;

  @Option(
      names = "--url",
      required = true,
      paramLabel = "URL",
      description = "Where to post the events.")
  String url = "";

  @Option(
      names = "--starting-position",
      paramLabel = "POSITION",
      description = "latest (default), trim-horizon, or a time in ISO 8601.")
  String position = "latest";

  @Option(
      names = "--batch-size",
      paramLabel = "RECORDS",
      description = "The most records in one event (default: ${DEFAULT-VALUE}).")
  int batchSize = 100;

  @Option(
      names = "--batching-window",
      paramLabel = "SECONDS",
      description =
          "How long a record may wait for an event to fill, up to 300 (default: ${DEFAULT-VALUE}).")
  long windowSeconds;

  @Option(
      names = {"--filter", "--filter-criteria"},
      paramLabel = "JSON",
      description =
          "Send only the records that match a pattern, or Lambda's FilterCriteria; may be repeated.")
  List<String> filters = new ArrayList<>();

  @Option(
      names = "--concurrency",
      paramLabel = "CALLS",
      description =
          "The most calls that a server makes to this URL at once, for all triggers (default: 1 with --dev, otherwise no limit).")
  @Nullable Integer concurrency;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "How long the function may take (default: ${DEFAULT-VALUE}).")
  long timeoutSeconds = 60;

  @Option(
      names = "--dead-letter-table",
      paramLabel = "TABLE",
      description = "Takes the records that keep failing. Its only key is the string 'id'.")
  String deadLetterTable = "";

  @Option(
      names = "--retries",
      paramLabel = "N",
      description =
          "How often to retry a record before it goes there (default: " + DEFAULT_RETRIES + ").")
  @Nullable Integer retries;

  @Option(
      names = "--secret",
      paramLabel = "REFERENCE",
      description = "A bearer token to send, as file:PATH or env:NAME.")
  String secret = "";

  @Mixin AccountOption account;
  @Mixin OutputFormat output;

  record Created(String id) {}

  @Override
  protected String execute() {
    if (retries != null && deadLetterTable.isEmpty()) {
      throw usageError("--retries needs --dead-letter-table. Without one, no record is given up.");
    }
    String reference = secretReference();
    if (invoker().isRemote()) {
      require(configurationService, Services.Provider.PLUGIN_MANAGER)
          .requireAllowedRemotely(
              reference.isEmpty() ? Map.of("url", url) : Map.of("url", url, "secret", reference));
    }
    var definition =
        new Triggers.Definition(
            account.id(),
            table,
            url,
            reference,
            batchSize,
            Duration.ofSeconds(timeoutSeconds),
            deadLetterTable,
            Objects.requireNonNullElse(retries, DEFAULT_RETRIES),
            filters,
            Duration.ofSeconds(windowSeconds),
            Optional.ofNullable(concurrency));
    return output.render(
        new Created(require(triggerService).create(definition, start())),
        created -> "Created " + created.id() + ". Follow it with trigger:list.");
  }

  private String secretReference() {
    try {
      return SecretReference.parse("--secret", secret)
          .withResolvedPath(invoker()::resolve)
          .toString();
    } catch (IllegalArgumentException e) {
      throw usageError(e.getMessage() + ".");
    }
  }

  private Triggers.Start start() {
    try {
      return switch (position.toLowerCase(Locale.ROOT)) {
        case "latest" -> new Triggers.Start.Latest();
        case "trim-horizon", "trim_horizon" -> new Triggers.Start.TrimHorizon();
        default -> new Triggers.Start.AtTime(Instant.parse(position));
      };
    } catch (DateTimeException e) {
      throw usageError(
          "--starting-position must be latest, trim-horizon, or a time such as 2026-12-24T18:00:00Z.");
    }
  }

  /** A function receives items, and its failures become items of the dead-letter table. */
  @Override
  protected Set<Permission> requiredGrants() {
    return deadLetterTable.isEmpty() ? Set.of(Permission.READ_ITEMS) : super.requiredGrants();
  }
}
