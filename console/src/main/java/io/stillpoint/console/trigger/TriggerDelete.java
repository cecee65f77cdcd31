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

/** Deletes a trigger. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("trigger:delete")
@Command(
    header = "Deletes a stream trigger with its checkpoints.",
    footer = "  trigger:delete trigger-1a2b3c4d")
public final class TriggerDelete extends ShellCommand {
  @Reference volatile Optional<Triggers> triggerService;

  @Mixin TriggerArgument trigger;

  @Override
  protected String execute() {
    String id = trigger.id(require(triggerService));
    require(triggerService).delete(id);
    return "Deleted " + id + ".";
  }
}
