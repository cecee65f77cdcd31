package io.stillpoint.console.trigger;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.triggers.admin.Triggers;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lets a trigger continue after a gap. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("trigger:accept")
@Command(
    header = "Lets a trigger continue after a gap in its stream.",
    description =
        "It continues with the oldest record. The function never gets those that have expired. After a rollback, it gets the remaining ones again.",
    footer = "  trigger:accept trigger-1a2b3c4d")
public final class TriggerAccept extends ShellCommand {
  @Reference volatile Optional<Triggers> triggerService;

  @Mixin TriggerArgument trigger;

  @Override
  protected String execute() {
    String id = trigger.id(require(triggerService));
    require(triggerService).acceptGap(id);
    return id + " continues with the oldest record of its stream.";
  }
}
