package io.stillpoint.console.backend;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ReadOnlyCommand;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.Formats;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.console.output.TextTable;
import io.stillpoint.engine.admin.BackendDetails;
import io.stillpoint.engine.admin.BackendSummary;
import io.stillpoint.engine.admin.Backends;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Shows an instance's properties, limits and gauges. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("instance:info")
@Command(
    header = "Shows an instance's properties, limits and current load.",
    footer = "  instance:info local")
public final class InstanceInfo extends ReadOnlyCommand {
  @Reference volatile Optional<Backends> backendService;

  @Parameters(paramLabel = "INSTANCE", description = "The instance to show.")
  String instance;

  @Mixin OutputFormat output;

  @Override
  protected String execute() {
    return output.render(require(backendService).describe(instance), InstanceInfo::format);
  }

  private static String format(BackendDetails details) {
    BackendSummary summary = details.summary();
    TextTable fields =
        TextTable.fields()
            .field("Instance", summary.instance())
            .field("Backend", summary.backend())
            .field("Bundle", summary.bundle())
            .field("Status", summary.status().name())
            .field("Reason", summary.reason())
            .field("Primary", details.primary())
            .field("Home instance", Formats.yesNo(summary.home()))
            .field("Durable", Formats.yesNo(summary.durable()))
            .field("Scan order", summary.scanOrder())
            .field("Storage contract version", details.contract())
            .field("Bundle update mode", details.updateMode())
            .field("Calls in flight", details.callsInFlight() + " of " + details.concurrency())
            .field(
                "Free snapshot permits",
                Formats.count(details.freePermits()) + " of " + details.permits())
            .field(
                "Free long-operation slots",
                Formats.count(details.freeSlots()) + " of " + details.slots())
            .field("Maximum batch entries", Formats.count(details.maxBatchEntries()))
            .field("Maximum batch size", Formats.bytes(details.maxBatchBytes()))
            .field("Table state change delay", Formats.duration(details.controlPlaneDelay()));
    TextTable gauges = TextTable.fields();
    details.gauges().forEach(gauge -> gauges.field(gauge.description(), Formats.gauge(gauge)));
    TextTable slots = TextTable.fields();
    details.slotHolders().forEach(holder -> slots.field("Holds a slot", holder));
    details.slotWaiters().forEach(waiter -> slots.field("Waits for a slot", waiter));
    return TextTable.join(fields, slots, gauges);
  }
}
