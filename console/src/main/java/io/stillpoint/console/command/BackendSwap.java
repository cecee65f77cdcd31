package io.stillpoint.console.command;

import io.stillpoint.console.output.Json;
import io.stillpoint.console.output.TextTable;
import io.stillpoint.engine.admin.SwapPlan;
import java.util.List;
import org.apache.felix.service.command.annotations.GogoCommand;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code backend:swap}. */
@Component(service = Command.class)
@GogoCommand(scope = "backend", function = "swap")
public final class BackendSwap extends ShellCommand {
  private static final Usage USAGE =
      new Usage(
          "backend:swap",
          "[TABLE] --to INSTANCE [--group GROUP] [--all-from INSTANCE] [--dry-run] [--volatile]"
              + " [--account ACCOUNT] [--json]",
          "Moves a table to another backend instance while it serves. Returns at once: the server"
              + " goes on by itself, and swap:status shows how far it is. Afterwards both sides are"
              + " kept alike until swap:finish, so that swap:back can move the table back. --group:"
              + " all tables of a group that group.<name> in etc/stillpoint.cfg names. --all-from:"
              + " all tables of an instance. Tables that transactions join must be moved together,"
              + " by one of these. --dry-run: says what is in the way and about how long it may"
              + " take, and changes nothing. --volatile: also to an instance that loses its tables"
              + " when it stops.",
          List.of(
              "backend:swap Music --to pg --dry-run",
              "backend:swap Music --to pg",
              "swap:status Music --wait",
              "backend:swap --group shop --to pg",
              "backend:swap --all-from local --to pg"));

  private final Engine engine;

  @Activate
  public BackendSwap(@Reference Engine engine) {
    super(USAGE, true);
    this.engine = engine;
  }

  public String swap(String... words) {
    return run(words);
  }

  @Override
  String answer(Arguments arguments) {
    String account = SwapTables.account(arguments);
    List<String> tables = SwapTables.of(usage(), arguments, engine);
    String to = arguments.option("--to", "");
    boolean toVolatile = arguments.has("--volatile");
    if (arguments.has("--dry-run")) {
      return planned(engine.swaps().plan(account, tables, to, toVolatile), arguments.wantsJson());
    }
    return SwapTable.of(
        engine.swaps().begin(account, tables, to, toVolatile), arguments.wantsJson());
  }

  /** An answer that something is in the way is a failure, so that scripts can ask. */
  private static String planned(List<SwapPlan> plans, boolean json) {
    String answer = json ? json(plans) : text(plans);
    if (plans.stream().anyMatch(plan -> !plan.blockers().isEmpty())) {
      throw CommandException.failedWithOutput(answer, "The swap would be refused.");
    }
    return answer;
  }

  private static String text(List<SwapPlan> plans) {
    TextTable table =
        new TextTable("TABLE", "FROM", "TO", "#ITEMS", "#BYTES", "#MAY TAKE", "IN THE WAY");
    for (SwapPlan plan : plans) {
      table.row(
          plan.table(),
          plan.source(),
          plan.target(),
          TextTable.number(plan.items()),
          TextTable.number(plan.bytes()),
          TextTable.number(plan.estimatedSeconds()) + " s",
          plan.blockers().isEmpty() ? "nothing" : String.join(" ", plan.blockers()));
    }
    return table.toString();
  }

  private static String json(List<SwapPlan> plans) {
    return Json.array(
        plans,
        (json, plan) -> {
          json.writeStringField("table", plan.table());
          json.writeStringField("from", plan.source());
          json.writeStringField("to", plan.target());
          Json.number(json, "items", plan.items());
          Json.number(json, "bytes", plan.bytes());
          Json.number(json, "seconds", plan.estimatedSeconds());
          Json.texts(json, "refusals", plan.blockers());
        });
  }
}
