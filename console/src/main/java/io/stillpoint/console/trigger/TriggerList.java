package io.stillpoint.console.trigger;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.AccountOption;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ReadOnlyCommand;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.Formats;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.console.output.TextTable;
import io.stillpoint.engine.admin.Permission;
import io.stillpoint.triggers.admin.Triggers;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists the triggers. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("trigger:list")
@Command(header = "Lists the stream triggers and their problems.", footer = "  trigger:list --json")
public final class TriggerList extends ReadOnlyCommand {
  @Reference volatile Optional<Triggers> triggerService;

  @Mixin OutputFormat output;

  @Override
  protected String execute() {
    boolean readsItems = invoker().may(Permission.READ_ITEMS);
    return output.render(
        require(triggerService).list().stream()
            .map(trigger -> readsItems ? trigger : trigger.withoutItemData())
            .toList(),
        TriggerList::format);
  }

  private static String format(List<Triggers.Summary> triggers) {
    TextTable table =
        new TextTable(
            "TRIGGER",
            "ACCOUNT",
            "TABLE",
            "STATE",
            "#DELIVERED",
            "#FILTERED",
            "#DEAD LETTERS",
            "#LAG",
            "URL");
    TextTable problems = TextTable.fields();
    for (Triggers.Summary each : triggers) {
      table.row(
          each.id(),
          AccountOption.unlessDefault(each.definition().account()),
          each.definition().table(),
          Formats.words(each.state().name()),
          Formats.count(each.delivered()),
          Formats.count(each.filtered()),
          Formats.count(each.deadLetters()),
          Formats.duration(each.lag()),
          each.definition().url());
      problems.field(each.id(), each.problem());
      problems.field(
          each.id(),
          each.lastError()
              .map(error -> "Last error, at " + Formats.time(error.time()) + ": " + error.text()));
    }
    return triggers.isEmpty()
        ? "No triggers. Run trigger:create to add one."
        : TextTable.join(table, problems);
  }
}
