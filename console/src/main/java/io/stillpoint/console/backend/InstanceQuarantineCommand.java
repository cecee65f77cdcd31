package io.stillpoint.console.backend;

import static io.stillpoint.console.command.Services.Provider.PLUGIN_MANAGER;
import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.NeedsNoGrant;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.Formats;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.console.output.TextTable;
import io.stillpoint.engine.admin.Quarantine;
import io.stillpoint.engine.admin.QuarantineSummary;
import io.stillpoint.plugins.Plugins;
import io.stillpoint.plugins.RejectedFile;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Lists contract violations and rejected deployments, or lifts an instance's quarantine. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("instance:quarantine")
@NeedsNoGrant
@Command(
    header = "Lists misbehaving instances and rejected files in deploy/.",
    description =
        "An instance that violates the storage contract is MONITORED and keeps serving. After repeated violations it is QUARANTINED for a limited time.",
    footer = {"  instance:quarantine", "  instance:quarantine --lift archive"})
public final class InstanceQuarantineCommand extends ShellCommand {
  @Reference volatile Optional<Quarantine> quarantineService;
  @Reference volatile Optional<Plugins> pluginService;

  @Option(
      names = "--lift",
      paramLabel = "INSTANCE",
      description = "Clear the instance's failures and end its quarantine now.")
  @Nullable String instance;

  @Mixin OutputFormat output;

  enum State {
    /** The instance has violated the storage contract, but keeps serving. */
    MONITORED,
    QUARANTINED,
    /** The file in deploy/ was not installed. */
    REJECTED
  }

  /** An instance with violations, or a rejected file. */
  record Row(String name, State state, int failures, Duration remaining, String cause) {}

  @Override
  protected boolean isReadOnly() {
    return instance == null;
  }

  @Override
  protected String execute() {
    Quarantine quarantine = require(quarantineService);
    if (instance != null) {
      quarantine.lift(instance);
      return "Lifted the quarantine of '" + instance + "' and cleared its failures.";
    }
    List<Row> rows = new ArrayList<>();
    for (QuarantineSummary entry : quarantine.list()) {
      State state = entry.remaining().isZero() ? State.MONITORED : State.QUARANTINED;
      String cause = "The instance " + entry.cause() + ".";
      rows.add(new Row(entry.instance(), state, entry.failures(), entry.remaining(), cause));
    }
    for (RejectedFile file : require(pluginService, PLUGIN_MANAGER).rejectedFiles()) {
      rows.add(new Row("deploy/" + file.name(), State.REJECTED, 1, Duration.ZERO, file.reason()));
    }
    return output.render(rows, InstanceQuarantineCommand::format);
  }

  private static String format(List<Row> rows) {
    TextTable table = new TextTable("NAME", "STATE", "#FAILURES", "#TIME LEFT", "CAUSE");
    for (Row row : rows) {
      String remaining = row.remaining().isZero() ? "" : Formats.duration(row.remaining());
      table.row(
          row.name(), row.state().name(), Formats.count(row.failures()), remaining, row.cause());
    }
    return rows.isEmpty()
        ? "No backend failures and no rejected files in deploy/."
        : table.toString();
  }
}
