package io.stillpoint.console.migration;

import static java.util.stream.Collectors.joining;

import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.Shell;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Migrations;
import io.stillpoint.engine.admin.Migrations.Summary;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Makes copies writable. */
@Command(
    name = "migration:finish",
    header = "Drains the source's stream and makes the copy writable.",
    description =
        "Stop writing to the source first. Stillpoint checks that the source is quiet, but cannot fence it: a later write to the source is lost. A copy that has not been compared is compared first.",
    footer = "  migration:finish Orders Customers")
public final class MigrationFinish extends MigrationCommand {
  private static final Set<String> CAUGHT_UP = Set.of("FOLLOWING", "FINISHING", "FINISHED");

  @Parameters(arity = "1..*", paramLabel = "TABLE", description = "The copies.")
  List<String> tables;

  @Option(
      names = "--quiet-seconds",
      paramLabel = "SECONDS",
      description = "How long the source must be without writes (default: ${DEFAULT-VALUE}).")
  int quietSeconds = 2;

  @Option(
      names = "--force",
      description = "Do not contact the source, which is lost. Its latest changes may be missing.")
  boolean force;

  @Override
  protected String execute(Shell shell) {
    Migrations migrations = shell.service(Migrations.class);
    List<Summary> open =
        tables.stream()
            .map(table -> migrations.find(account.id(), table))
            .filter(each -> !each.state().equals("FINISHED"))
            .toList();
    if (!force) {
      open.stream()
          .filter(each -> each.compared().isEmpty())
          .forEach(each -> migrations.compare(account.id(), each.table()));
      open.forEach(each -> awaitCompared(migrations, each.table()));
    }
    // The operator must learn which tables have become writable, even if another one fails.
    String failures =
        open.stream().map(each -> request(migrations, each.table())).collect(joining());
    List<Summary> ended =
        tables.stream()
            .map(table -> await(migrations, table, each -> !each.state().equals("FINISHING")))
            .toList();
    if (!ended.stream().allMatch(each -> each.state().equals("FINISHED"))) {
      throw CommandException.failedWithOutput(
          render(ended), failures + "A table that is not finished stays read-only.");
    }
    return render(ended);
  }

  /** Returns why the request was refused, or an empty string. */
  private String request(Migrations migrations, String table) {
    try {
      if (force) {
        migrations.forceFinish(account.id(), table);
      } else {
        migrations.finish(account.id(), table, quietSeconds);
      }
      return "";
    } catch (AdminException e) {
      return e.getMessage() + "\n";
    }
  }

  /** Gives up on a source that keeps failing, because the operator's application is waiting. */
  private void awaitCompared(Migrations migrations, String table) {
    Summary last =
        await(migrations, table, each -> CAUGHT_UP.contains(each.state()) || each.stalled());
    if (!CAUGHT_UP.contains(last.state())) {
      throw CommandException.failed("'" + table + "' stays read-only. " + last.problem());
    }
  }
}
