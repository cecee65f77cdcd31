package io.stillpoint.console.trigger;

import io.stillpoint.console.command.CommandException;
import io.stillpoint.triggers.admin.Triggers;
import java.util.List;
import picocli.CommandLine.Parameters;

/** The argument of commands that act on one trigger. */
final class TriggerArgument {
  @Parameters(
      paramLabel = "TRIGGER",
      description = "An ID from trigger:list, or a table that has one trigger.")
  String name;

  String id(Triggers triggers) {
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
