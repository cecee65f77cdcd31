package io.stillpoint.console.backend;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.AccountOption;
import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.Formats;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.engine.admin.BackendSummary;
import io.stillpoint.engine.admin.Disagreement;
import io.stillpoint.engine.admin.Recovery;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists and resolves disagreements between the name registry and the instances. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("table:recover")
@Command(
    header = "Brings tables back into service after a database restore.",
    description =
        "Without a TABLE, resolves the disagreements between the name registry and the instances"
            + " that need no decision, and lists the rest with their remedies. Exits with status 1"
            + " if any remain, or an instance cannot be checked. This command never deletes a copy.",
    footer = {
      "  table:recover --dry-run",
      "  table:recover",
      "  table:recover Music --use local --discard-writes",
      "  table:recover Music --forget --discard-writes"
    })
public final class TableRecover extends ShellCommand {
  @Reference volatile Optional<Recovery> recoveryService;
  @Reference Instances instances;

  @Parameters(arity = "0..1", paramLabel = "TABLE", description = "The table to recover.")
  @Nullable String table;

  @Option(
      names = "--use",
      paramLabel = "INSTANCE",
      description = "Serve the copy on this instance. Adopts an unregistered table.")
  @Nullable String instance;

  @Option(names = "--forget", description = "Free the name of a table that has no complete copy.")
  boolean forget;

  @Option(names = "--discard-writes", description = "Accept that acknowledged writes may be lost.")
  boolean discardWrites;

  @Option(names = "--dry-run", description = "Only report; change nothing.")
  boolean dryRun;

  @Mixin AccountOption account;
  @Mixin OutputFormat output;

  record Report(List<String> actions, List<Disagreement> disagreements, List<String> unchecked) {}

  @Override
  protected String execute() {
    if (table == null) {
      if (instance != null || forget || discardWrites) {
        throw wrongOptions();
      }
      return recoverAll(require(recoveryService));
    }
    boolean useInstance = instance != null;
    if (useInstance == forget) {
      throw wrongOptions();
    }
    Recovery recovery = require(recoveryService);
    String action =
        instance != null
            ? use(recovery, account.id(), table, instance)
            : forgetTable(recovery, table);
    return output.render(check(recovery, List.of(action)), TableRecover::format);
  }

  private RuntimeException wrongOptions() {
    return usageError("Specify a TABLE with either --use or --forget, or none of them.");
  }

  /** Resolves what needs no decision, and fails if anything remains or could not be checked. */
  private String recoverAll(Recovery recovery) {
    List<String> actions = new ArrayList<>();
    for (Disagreement found : recovery.disagreements()) {
      boolean needsDecision = found.safeInstance().isEmpty();
      if (!needsDecision) {
        actions.add(use(recovery, found.account(), found.table(), found.safeInstance()));
      }
    }
    Report report = check(recovery, actions);
    String text = output.render(report, TableRecover::format);
    if (!report.disagreements().isEmpty()) {
      throw CommandException.failedWithOutput(
          text, Formats.count(report.disagreements().size(), "disagreement") + " to resolve.");
    }
    if (!report.unchecked().isEmpty()) {
      throw CommandException.failedWithOutput(text, "The check is incomplete.");
    }
    return text;
  }

  /** Reports the state after the actions. */
  private Report check(Recovery recovery, List<String> actions) {
    List<Disagreement> remaining = recovery.disagreements();
    List<String> unchecked =
        instances.list().stream()
            .filter(row -> !Instances.isHealthy(row))
            .map(BackendSummary::instance)
            .toList();
    return new Report(actions, remaining, unchecked);
  }

  private String forgetTable(Recovery recovery, String name) {
    recovery.forget(account.id(), name, discardWrites, dryRun);
    return (dryRun ? "Would forget '" : "Forgot '") + name + "'.";
  }

  private String use(Recovery recovery, String accountId, String name, String chosen) {
    recovery.use(accountId, name, chosen, discardWrites, dryRun);
    return (dryRun ? "Would serve '" : "Now serving '") + name + "' from '" + chosen + "'.";
  }

  @Override
  protected boolean isReadOnly() {
    return dryRun;
  }

  private static String format(Report report) {
    StringJoiner text = new StringJoiner("\n");
    report.actions().forEach(text::add);
    for (Disagreement found : report.disagreements()) {
      text.add(found.table() + ": " + found.problem());
      found.remedies().forEach(remedy -> text.add("  " + remedy));
    }
    if (report.disagreements().isEmpty()) {
      text.add("The reachable instances agree with the name registry.");
    }
    for (String skipped : report.unchecked()) {
      text.add(
          "'%1$s' could not be checked; see instance:diag %1$s. table:list shows its tables."
              .formatted(skipped));
    }
    return text.toString();
  }
}
