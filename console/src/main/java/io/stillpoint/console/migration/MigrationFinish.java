package io.stillpoint.console.migration;

import static io.stillpoint.console.command.Services.require;
import static java.util.stream.Collectors.joining;

import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.NeedsNoGrant;
import io.stillpoint.console.command.ProgressReporter;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.Formats;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.migration.admin.Migrations;
import io.stillpoint.migration.admin.Migrations.State;
import io.stillpoint.migration.admin.Migrations.Summary;
import io.stillpoint.support.concurrent.Failures;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Makes copies writable. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("migration:finish")
@NeedsNoGrant
@Command(
    header = "Compares a copy a last time, and makes it writable.",
    description =
        "Stop writing to the source first. Stillpoint checks that the source is quiet, but cannot fence it: a later write to the source is lost. The comparison reads the whole source, and continues if the shell closes.",
    footer = "  migration:finish Orders Customers")
public final class MigrationFinish extends MigrationCommand {
  private static final Set<State> CAUGHT_UP =
      Set.of(State.FOLLOWING, State.FINISHING, State.FINISHED);

  @Reference volatile Optional<Migrations> migrationService;

  @Parameters(arity = "1..*", paramLabel = "TABLE", description = "The copies.")
  List<String> tables;

  @Option(
      names = "--quiet-seconds",
      paramLabel = "SECONDS",
      description = "How long the source must be without writes (default: ${DEFAULT-VALUE}).")
  int quietSeconds = 2;

  @Option(
      names = "--trust-stream",
      description =
          "Pause only for seconds, by relying on an earlier comparison. Changes that the source's stream has withheld since then are lost.")
  boolean trustStream;

  @Option(
      names = "--force",
      description = "Do not contact the source, which is lost. Its latest changes may be missing.")
  boolean force;

  @Override
  protected String execute() {
    Migrations migrations = require(migrationService);
    List<Summary> open =
        tables.stream()
            .map(table -> migrations.find(account.id(), table))
            .filter(each -> each.state() != State.FINISHED)
            .toList();
    if (!force) {
      open.stream()
          .filter(each -> trustStream && each.compared().isEmpty())
          .forEach(each -> migrations.compare(account.id(), each.table()));
      open.forEach(each -> awaitCaughtUp(migrations, each.table()));
    }
    // The operator must learn which tables have become writable, even if another one fails.
    String failures =
        open.stream()
            .flatMap(each -> request(migrations, each.table()).stream())
            .map(refusal -> refusal + "\n")
            .collect(joining());
    List<Summary> ended =
        tables.stream()
            .map(table -> await(migrations, table, each -> each.state() != State.FINISHING))
            .toList();
    if (!ended.stream().allMatch(each -> each.state() == State.FINISHED)) {
      throw CommandException.failedWithOutput(
          render(ended), failures + "A table that is not finished stays read-only.");
    }
    return render(ended);
  }

  /** Returns why the request was refused. */
  private Optional<String> request(Migrations migrations, String table) {
    try {
      if (force) {
        migrations.forceFinish(account.id(), table);
      } else {
        migrations.finish(account.id(), table, quietSeconds, trustStream);
        ProgressReporter.printToSession(announce(migrations.find(account.id(), table)));
      }
      return Optional.empty();
    } catch (AdminException e) {
      return Optional.of(Failures.message(e));
    }
  }

  private String announce(Summary migration) {
    if (trustStream) {
      return "Finishing '%s' without a final comparison. Changes that the source's stream has withheld will be lost."
          .formatted(migration.table());
    }
    Duration time = migration.comparisonTime();
    return "Comparing '%s' a last time, which should take %s. Keep the source's writers stopped."
        .formatted(
            migration.table(),
            time.isZero() ? "as long as a scan of the source" : "about " + Formats.duration(time));
  }

  /** Gives up on a source that keeps failing, because the operator's application is waiting. */
  private void awaitCaughtUp(Migrations migrations, String table) {
    Summary last =
        await(migrations, table, each -> CAUGHT_UP.contains(each.state()) || each.stalled());
    if (!CAUGHT_UP.contains(last.state())) {
      throw CommandException.failed(
          "'" + table + "' stays read-only. " + last.problem().orElse(""));
    }
  }
}
