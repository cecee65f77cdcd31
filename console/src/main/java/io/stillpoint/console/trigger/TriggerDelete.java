package io.stillpoint.console.trigger;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.NeedsNoGrant;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.triggers.admin.Triggers;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Deletes a trigger. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("trigger:delete")
@NeedsNoGrant
@Command(
    header = "Deletes a stream trigger with its checkpoints.",
    footer = "  trigger:delete trigger-1a2b3c4d")
public final class TriggerDelete extends ShellCommand {
  @Reference volatile Optional<Triggers> triggerService;

  @Parameters(
      paramLabel = "TRIGGER",
      description = "An ID from trigger:list, or a table that has one trigger.")
  String name;

  @Override
  protected String execute() {
    String id = id(require(triggerService));
    require(triggerService).delete(id);
    return "Deleted " + id + ".";
  }

  private String id(Triggers triggers) {
    List<String> ids =
        triggers.list().stream()
            .filter(each -> each.id().equals(name) || each.definition().table().equals(name))
            .map(Triggers.Summary::id)
            .toList();
    if (ids.size() > 1) {
      throw CommandException.failed(
          "'" + name + "' has several triggers. Name one of " + String.join(", ", ids) + ".");
    }
    return ids.isEmpty() ? name : ids.get(0);
  }
}
