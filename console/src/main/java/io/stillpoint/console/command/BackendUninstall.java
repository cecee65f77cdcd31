package io.stillpoint.console.command;

import io.stillpoint.plugins.PluginChange;
import java.util.List;
import org.apache.felix.service.command.annotations.GogoCommand;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code backend:uninstall}. */
@Component(service = Command.class)
@GogoCommand(scope = "backend", function = "uninstall")
public final class BackendUninstall extends ShellCommand {
  private static final Usage USAGE =
      new Usage(
          "backend:uninstall",
          "BACKEND [--discard] [--yes] [--json]",
          "Takes a backend's bundle out while the server serves, after its requests have ended: its"
              + " tables stay in their database, are listed, and answer a retryable 503 until it is"
              + " installed again. Open snapshots end. --discard: also where an instance keeps its"
              + " tables in memory, which are gone then. --yes: also where one is the home"
              + " instance.",
          List.of("backend:uninstall postgres"));

  private final Engine engine;

  @Activate
  public BackendUninstall(@Reference Engine engine) {
    super(USAGE, true);
    this.engine = engine;
  }

  public String uninstall(String... words) {
    return run(words);
  }

  @Override
  String answer(Arguments arguments) {
    PluginChange change =
        engine
            .plugins()
            .uninstall(arguments.operand(0), arguments.has("--discard"), arguments.has("--yes"));
    return PluginAnswer.of(change, arguments.wantsJson());
  }
}
