package io.stillpoint.console.command;

import java.util.ArrayList;
import java.util.List;
import org.apache.felix.service.command.annotations.GogoCommand;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code table:reclaim} (DROP-11). */
@Component(service = Command.class)
@GogoCommand(scope = "table", function = "reclaim")
public final class TableReclaim extends ShellCommand {
  private static final Usage USAGE =
      new Usage(
          "table:reclaim",
          "INSTANCE DATA...",
          "Removes for good what table:orphans lists. That is data that belongs to no table, and"
              + " whole tables (NAME/ID) with all their items; what belongs to a table by now, is"
              + " in use or is protected, stays.",
          List.of("table:reclaim main t_0f3c5a17d2b94e6c8a1b2c3d4e5f6071_items"));

  private final Engine engine;

  @Activate
  public TableReclaim(@Reference Engine engine) {
    super(USAGE, true);
    this.engine = engine;
  }

  public String reclaim(String... words) {
    return run(words);
  }

  @Override
  String answer(Arguments arguments) {
    List<String> asked = arguments.operandsFrom(1);
    List<String> removed = engine.tables().reclaim(arguments.operand(0), asked);
    List<String> left = new ArrayList<>(asked);
    left.removeAll(removed);
    String answer = removed.isEmpty() ? "" : "Removed: " + String.join(", ", removed);
    if (!left.isEmpty()) {
      throw CommandException.failedWithOutput(
          answer,
          "Not removed, since it belongs to a table, is in use or protected, or is not there: "
              + String.join(", ", left)
              + ". table:orphans shows what is left.");
    }
    return answer;
  }
}
