package io.stillpoint.console.command;

import io.stillpoint.plugins.PluginChange;
import java.nio.file.Path;
import java.util.List;
import org.apache.felix.service.command.annotations.GogoCommand;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code backend:update}. */
@Component(service = Command.class)
@GogoCommand(scope = "backend", function = "update")
public final class BackendUpdate extends ShellCommand {
  private static final Usage USAGE =
      new Usage(
          "backend:update",
          "BACKEND [--discard] [--json]",
          "Replaces a backend's bundle while the server serves: requests wait shortly, and none"
              + " fails if those under way end within 5 seconds. BACKEND is the absolute path of a jar"
              + " of the same symbolic name on the server's machine, or a backend whose jar was"
              + " replaced in its place. If the new bundle does not serve, the old one runs again."
              + " Open snapshots end. --discard: also where an instance keeps its tables in memory,"
              + " which are gone then.",
          List.of("backend:update /srv/stillpoint-sqlite-0.2.jar", "backend:update sqlite"));

  private final Engine engine;

  @Activate
  public BackendUpdate(@Reference Engine engine) {
    super(USAGE, true);
    this.engine = engine;
  }

  public String update(String... words) {
    return run(words);
  }

  @Override
  String answer(Arguments arguments) {
    String what = arguments.operand(0);
    boolean discard = arguments.has("--discard");
    PluginChange change =
        what.contains("/")
            ? engine.plugins().update(Path.of(what), discard)
            : engine.plugins().updateInPlace(what, discard);
    return PluginAnswer.of(change, arguments.wantsJson());
  }
}
