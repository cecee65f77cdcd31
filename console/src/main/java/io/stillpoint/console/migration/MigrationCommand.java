package io.stillpoint.console.migration;

import io.stillpoint.console.command.AccountOption;
import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.ProgressBar;
import io.stillpoint.console.command.ProgressBar.Unit;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.Formats;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.console.output.TextTable;
import io.stillpoint.engine.admin.Progress;
import io.stillpoint.migration.admin.Migrations;
import io.stillpoint.migration.admin.Migrations.State;
import io.stillpoint.migration.admin.Migrations.Summary;
import io.stillpoint.support.concurrent.Wait;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import picocli.CommandLine.Mixin;

/** Base class of the commands that act on existing migrations, and then show them. */
abstract class MigrationCommand extends ShellCommand {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final int POLLS_PER_REPORT = 10;

  @Mixin AccountOption account;
  @Mixin OutputFormat output;

  /** Prints the progress until a migration is finished or meets a condition, or else stops. */
  final Summary await(Migrations migrations, String table, Predicate<Summary> condition) {
    return await(migrations, account.id(), table, condition);
  }

  private Summary await(
      Migrations migrations, String owner, String table, Predicate<Summary> condition) {
    for (int polls = 1; ; polls++) {
      Summary migration = migrations.find(owner, table);
      if (migration.state() == State.FINISHED || condition.test(migration)) {
        return migration;
      } else if (migration.state() == State.STOPPED) {
        throw CommandException.failedWithOutput(
            render(List.of(migration)),
            "The migration of '"
                + table
                + "' has stopped. Remove the cause, and run migration:resync.");
      } else if (migration.state() == State.UNSIGNED) {
        throw CommandException.failedWithOutput(
            render(List.of(migration)),
            "This server does not run the migration of '" + table + "'.");
      }
      if ((polls % POLLS_PER_REPORT == 0 && !showProgress(migration))
          || !Wait.pause(POLL_INTERVAL)) {
        throw CommandException.failed("Stopped waiting; see migration:status.");
      }
    }
  }

  private static boolean showProgress(Summary migration) {
    String activity = migration.table() + " " + Formats.words(migration.state().name());
    String lag = "Lag " + Formats.duration(migration.lag()) + ". ";
    return ProgressBar.show(
        activity, migration.progress(), Unit.ITEMS, lag + migration.problem().orElse(""));
  }

  /** Waits until the copy is complete, and has the changes that were made before this call. */
  final Summary awaitFollowing(Migrations migrations, String owner, String table) {
    long start = System.nanoTime();
    // The lag was measured a little before it is compared, so allow one poll interval for that.
    return await(
        migrations,
        owner,
        table,
        migration ->
            migration.state() == State.FOLLOWING
                && migration.lag().plus(POLL_INTERVAL).toNanos() <= System.nanoTime() - start);
  }

  final String render(List<Summary> migrations) {
    return output.render(migrations, MigrationCommand::format);
  }

  private static String format(List<Summary> migrations) {
    TextTable table =
        new TextTable("TABLE", "ACCOUNT", "SOURCE", "ON", "STATE", "SCANNED", "#LAG", "COMPARED");
    TextTable notes = TextTable.fields();
    for (Summary each : migrations) {
      table.row(
          each.table(),
          AccountOption.unlessDefault(each.account()),
          each.source(),
          each.instance(),
          Formats.words(each.state().name()),
          formatItems(each.progress()),
          each.lag().isZero() ? "" : Formats.duration(each.lag()),
          each.compared()
              .map(time ->
                  Formats.time(time) + ", " + Formats.count(each.differences()) + " repaired")
              .orElse(""));
      notes.field(each.table(), each.problem());
      each.notes().forEach(note -> notes.field(each.table(), note));
    }
    return migrations.isEmpty() ? "No migrations." : TextTable.join(table, notes);
  }

  private static String formatItems(Progress progress) {
    return progress.secondsLeft().isEmpty()
        ? Formats.count(progress.done(), "item")
        : "%s of about %s, %s left"
            .formatted(
                Formats.count(progress.done()),
                Formats.count(progress.total(), "item"),
                Formats.seconds(progress.secondsLeft()));
  }
}
