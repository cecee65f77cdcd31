package io.stillpoint.console.command;

import io.stillpoint.console.output.Json;
import io.stillpoint.console.output.TextTable;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.BackendSummary;
import io.stillpoint.engine.admin.Poller;
import io.stillpoint.engine.admin.PollerStatus;
import io.stillpoint.engine.admin.TableSummary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.apache.felix.service.command.annotations.GogoCommand;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code health:check}. */
@Component(service = Command.class)
@GogoCommand(scope = "health", function = "check")
public final class HealthCheck extends ShellCommand {
  private static final Usage USAGE =
      new Usage(
          "health:check",
          "[--json]",
          "Checks the home instance, every other instance, the files of deploy/, the tables, the"
              + " endpoint, unsettled work and free disk. Exit status 1 if something is wrong.",
          List.of("health:check", "health:check --json"));

  /** The HTTP bundle's service and properties, by name: the console needs no class of it. */
  private static final String ENDPOINT = "io.stillpoint.http.Endpoint";

  private static final String ENDPOINT_STATUS = "stillpoint.http.status";
  private static final String ENDPOINT_ADDRESS = "stillpoint.http.address";
  private static final String ENDPOINT_REASON = "stillpoint.http.reason";
  private static final String ENDPOINT_REFUSED = "stillpoint.http.configuration.refused";

  /** The launcher's framework property: the data folder. */
  private static final String DATA = "stillpoint.data";

  /** Less is a warning in time: a full disk makes an embedded database refuse writes. */
  private static final long MIN_FREE_BYTES = 1L << 30;

  private final BundleContext context;
  private final Engine engine;
  private final Instances instances;

  /** One check and what it found. */
  private record Result(String check, boolean ok, String detail) {}

  @Activate
  public HealthCheck(
      BundleContext context, @Reference Engine engine, @Reference Instances instances) {
    super(USAGE, false);
    this.context = context;
    this.engine = engine;
    this.instances = instances;
  }

  public String check(String... words) {
    return run(words);
  }

  @Override
  String answer(Arguments arguments) {
    List<Result> results = new ArrayList<>();
    instances(results);
    refusedFiles(results);
    results.add(tables());
    results.add(endpoint());
    results.add(work());
    results.add(disk());
    String shown = arguments.wantsJson() ? json(results) : text(results);
    long wrong = results.stream().filter(result -> !result.ok()).count();
    if (wrong > 0) {
      throw CommandException.failedWithOutput(
          shown, wrong == 1 ? "1 check failed." : wrong + " checks failed.");
    }
    return shown;
  }

  private void instances(List<Result> results) {
    if (engine.backendsIfThere().isEmpty()) {
      results.add(new Result("engine", false, "It is not running; log/stillpoint.log says why."));
      return;
    }
    List<BackendSummary> rows = instances.all();
    if (rows.stream().noneMatch(BackendSummary::home)) {
      results.add(
          new Result(
              "home instance",
              false,
              "It is not there. etc/stillpoint.cfg names it (home=); backend:diag with that name"
                  + " says why."));
    }
    for (BackendSummary row : rows) {
      boolean serves = row.reason().isEmpty() && row.status().equals("SERVING");
      results.add(
          new Result(
              (row.home() ? "home instance " : "instance ") + row.instance(),
              serves,
              serves || row.reason().isEmpty()
                  ? row.status()
                  : row.reason() + " backend:diag " + row.instance() + " says more."));
    }
  }

  /** One that was refused harms nothing until the next start, which it prevents. */
  private void refusedFiles(List<Result> results) {
    engine
        .pluginsIfThere()
        .ifPresent(
            plugins ->
                plugins
                    .rejectedFiles()
                    .forEach(
                        file ->
                            results.add(
                                new Result("deploy/" + file.name(), false, file.reason()))));
  }

  /** Asks each table's backend, which also tells of a database that went away just now. */
  private Result tables() {
    try {
      List<TableSummary> tables = engine.tables().list();
      List<TableSummary> away = tables.stream().filter(one -> !one.problem().isEmpty()).toList();
      return away.isEmpty()
          ? new Result("tables", true, count(tables.size(), "table", "tables"))
          : new Result(
              "tables",
              false,
              count(away.size(), "table does", "tables do")
                  + " not serve, '"
                  + away.get(0).name()
                  + "' for one: "
                  + away.get(0).problem()
                  + " table:list shows all.");
    } catch (AdminException | CommandException e) {
      return new Result("tables", false, e.getMessage());
    }
  }

  private Result endpoint() {
    try {
      ServiceReference<?>[] found = context.getServiceReferences(ENDPOINT, null);
      if (found == null) {
        return new Result("endpoint", false, "The HTTP bundle is not running.");
      }
      Object address = found[0].getProperty(ENDPOINT_ADDRESS);
      Object refused = found[0].getProperty(ENDPOINT_REFUSED);
      if (refused != null) {
        return new Result(
            "endpoint",
            false,
            "listens at "
                + address
                + " as it did; the changed etc/io.stillpoint.http.cfg is refused: "
                + refused);
      }
      return "LISTENING".equals(found[0].getProperty(ENDPOINT_STATUS))
          ? new Result("endpoint", true, "listens at " + address)
          : new Result("endpoint", false, String.valueOf(found[0].getProperty(ENDPOINT_REASON)));
    } catch (InvalidSyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  private Result work() {
    Optional<Poller> poller = engine.pollerIfThere();
    if (poller.isEmpty()) {
      return new Result("unsettled work", false, "The engine is not running.");
    }
    try {
      PollerStatus status = poller.get().status();
      if (!status.problem().isEmpty()) {
        return new Result("unsettled work", false, status.problem());
      }
      List<PollerStatus.Backfill> stuck =
          status.backfills().stream().filter(build -> !build.problem().isEmpty()).toList();
      return stuck.isEmpty()
          ? new Result(
              "unsettled work",
              true,
              count(status.operations().size(), "table", "tables")
                  + " being created or deleted, "
                  + count(status.backfills().size(), "index", "indexes")
                  + " being filled")
          : new Result(
              "unsettled work",
              false,
              "The index " + stuck.get(0).index() + " waits: " + stuck.get(0).problem());
    } catch (AdminException e) {
      return new Result("unsettled work", false, e.getMessage());
    }
  }

  private static String count(int number, String one, String several) {
    return (number == 0 ? "no" : Integer.toString(number)) + " " + (number == 1 ? one : several);
  }

  private Result disk() {
    String data = context.getProperty(DATA);
    if (data == null) {
      return new Result("free disk", true, "this server has no data folder");
    }
    try {
      long free = Files.getFileStore(Path.of(data)).getUsableSpace();
      String sentence = String.format(Locale.ROOT, "%,d MiB free for %s", free >> 20, data);
      return free >= MIN_FREE_BYTES
          ? new Result("free disk", true, sentence)
          : new Result("free disk", false, sentence + "; free some, or writes will be refused");
    } catch (IOException e) {
      return new Result("free disk", false, data + " cannot be looked at: " + e.getMessage());
    }
  }

  private static String text(List<Result> results) {
    TextTable table = new TextTable("CHECK", "RESULT", "DETAIL");
    results.forEach(
        result -> table.row(result.check(), result.ok() ? "OK" : "WRONG", result.detail()));
    return table.toString();
  }

  private static String json(List<Result> results) {
    return Json.array(
        results,
        (json, result) -> {
          json.writeStringField("check", result.check());
          json.writeBooleanField("ok", result.ok());
          json.writeStringField("detail", result.detail());
        });
  }
}
