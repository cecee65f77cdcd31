package io.stillpoint.console.command;

import io.stillpoint.console.output.Json;
import io.stillpoint.engine.admin.BackendSummary;
import io.stillpoint.plugins.BackendBundle;
import io.stillpoint.plugins.BackendBundle.ConfiguredInstance;
import io.stillpoint.plugins.BackendBundles;
import java.util.List;
import org.apache.felix.service.command.annotations.GogoCommand;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code backend:start}. */
@Component(service = Command.class)
@GogoCommand(scope = "backend", function = "start")
public final class BackendStart extends ShellCommand {
  private static final Usage USAGE =
      new Usage(
          "backend:start",
          "BACKEND [--json]",
          "Starts a backend's bundle that was stopped, and waits up to 10 seconds for its"
              + " instances.",
          List.of("backend:start sqlite"));

  private final BackendBundles bundles;
  private final Engine engine;

  @Activate
  public BackendStart(@Reference BackendBundles bundles, @Reference Engine engine) {
    super(USAGE, true);
    this.bundles = bundles;
    this.engine = engine;
  }

  public String start(String... words) {
    return run(words);
  }

  static BackendBundle find(BackendBundles bundles, String name) {
    return bundles
        .find(name)
        .orElseThrow(
            () ->
                CommandException.failed(
                    "There is no backend '"
                        + name
                        + "'. Installed: "
                        + String.join(", ", bundles.backends())
                        + "."
                        + ofInstance(bundles, name)));
  }

  /** Whose instance it is, for those who named one in the place of its backend. */
  private static String ofInstance(BackendBundles bundles, String name) {
    return bundles.all().stream()
        .filter(one -> bundles.configured(one).stream().anyMatch(i -> i.instance().equals(name)))
        .findFirst()
        .map(one -> " '" + name + "' is an instance of " + one.backend() + ".")
        .orElse("");
  }

  @Override
  String answer(Arguments arguments) {
    BackendBundle backend = find(bundles, arguments.operand(0));
    List<String> wanted =
        bundles.configured(backend).stream().map(ConfiguredInstance::instance).toList();
    if (backend.isActive()) {
      return arguments.wantsJson()
          ? json(backend, "serving", wanted.stream().filter(serving()::contains).toList())
          : backend.title() + " is running already.";
    }
    List<String> waiting = engine.plugins().start(backend.bundle().getSymbolicName());
    if (waiting.isEmpty() && arguments.wantsJson()) {
      return json(backend, "serving", wanted);
    }
    if (waiting.isEmpty()) {
      return "Started "
          + backend.title()
          + ". Serving: "
          + (wanted.isEmpty() ? "no instance is configured" : String.join(", ", wanted))
          + ".";
    }
    throw CommandException.failed(
        "Started "
            + backend.title()
            + ", and does not serve yet: "
            + String.join(", ", waiting)
            + ". backend:diag "
            + waiting.get(0)
            + " says why.");
  }

  /**
   * The answer for programs, of backend:stop too.
   *
   * @param field what the instances are named as
   */
  static String json(BackendBundle backend, String field, List<String> instances) {
    return Json.object(
        backend,
        (json, row) -> {
          json.writeStringField("bundle", row.title());
          json.writeStringField("backend", row.backend());
          Json.texts(json, field, instances);
        });
  }

  private List<String> serving() {
    return engine.backends().list().stream()
        .filter(row -> row.reason().isEmpty() && row.status().equals("SERVING"))
        .map(BackendSummary::instance)
        .toList();
  }
}
