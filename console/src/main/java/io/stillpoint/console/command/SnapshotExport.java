package io.stillpoint.console.command;

import io.stillpoint.console.output.Json;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.ExportRequest;
import io.stillpoint.engine.admin.ExportSummary;
import io.stillpoint.engine.request.Caller;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.apache.felix.service.command.annotations.GogoCommand;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code snapshot:export}. */
@Component(service = Command.class)
@GogoCommand(scope = "snapshot", function = "export")
public final class SnapshotExport extends ShellCommand {
  private static final Usage USAGE =
      new Usage(
          "snapshot:export",
          "TABLE [FILE] [--discard] [--any-order] [--rate N] [--account ACCOUNT]",
          "Writes a table as of this instant to a new file of the server's machine, one line"
              + " {\"Item\":...} for each item, in key order. --any-order: in the order that"
              + " the backend reads fastest, which is several times as fast for a large table."
              + " --rate: at most N items a second. --discard: instead of a file, reads everything"
              + " and keeps nothing, to see whether and how fast it can be read.",
          List.of(
              "snapshot:export Music /srv/music.jsonl",
              "snapshot:export Music /srv/music.jsonl --rate 5000",
              "snapshot:export Music /srv/music.jsonl --any-order",
              "snapshot:export Music --discard"));

  private final Engine engine;

  @Activate
  public SnapshotExport(@Reference Engine engine) {
    super(USAGE, true);
    this.engine = engine;
  }

  public String export(String... words) {
    return run(words);
  }

  @Override
  String answer(Arguments arguments) {
    boolean discard = arguments.has("--discard");
    if (discard == (arguments.operandCount() > 1)) {
      throw CommandException.usage(
          usage(), discard ? "--discard writes no file, so name none." : "FILE is missing.");
    }
    long rate = arguments.number("--rate", arguments.option("--rate", "0"));
    String account = arguments.option("--account", Caller.DEFAULT_ACCOUNT);
    String table = arguments.operand(0);
    ExportRequest request =
        new ExportRequest(
            account,
            table,
            discard ? null : Path.of(arguments.operand(1)),
            rate,
            arguments.has("--any-order"));
    long total = items(account, table);
    ProgressReporter work =
        new ProgressReporter(
            System.err,
            "This goes on when the shell closes: snapshot:list shows it, snapshot:close ends it.");
    ExportSummary done =
        work.run(
            "stillpoint-export",
            () ->
                engine
                    .snapshots()
                    .export(
                        request,
                        sofar -> {
                          work.update(() -> line(sofar) + work.timeLeft(sofar.items(), total));
                          return true;
                        }));
    return line(done)
        + "\nAs of "
        + done.marker()
        + (done.keyOrdered() ? ", in key order." : ", in no order.");
  }

  /** As DescribeTable says; 0 if that is not known. What is wrong with a table the export says. */
  private long items(String account, String table) {
    try {
      return engine
          .tablesIfThere()
          .map(tables -> Json.number(tables.describeJson(account, table), "/Table/ItemCount"))
          .orElse(0L);
    } catch (AdminException e) {
      return 0;
    }
  }

  private static String line(ExportSummary summary) {
    return String.format(
        Locale.ROOT,
        "%,d items, %,d bytes, %,.0f items/s, %.1f s",
        summary.items(),
        summary.bytes(),
        summary.itemsPerSecond(),
        summary.elapsed().toMillis() / 1e3);
  }
}
