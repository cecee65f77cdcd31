package io.stillpoint.console.command;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.apache.felix.service.command.annotations.GogoCommand;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code backend:copy}. */
@Component(service = Command.class)
@GogoCommand(scope = "backend", function = "copy")
public final class BackendCopy extends ShellCommand {
  private static final Usage USAGE =
      new Usage(
          "backend:copy",
          "INSTANCE FILE",
          "Copies an embedded database as of this instant to a new file of the server's machine,"
              + " while it serves.",
          List.of("backend:copy local /srv/copies/local.db"));

  private final Engine engine;

  @Activate
  public BackendCopy(@Reference Engine engine) {
    super(USAGE, true);
    this.engine = engine;
  }

  public String copy(String... words) {
    return run(words);
  }

  @Override
  String answer(Arguments arguments) {
    String instance = arguments.operand(0);
    Path file = Path.of(arguments.operand(1));
    ProgressReporter work = new ProgressReporter(System.err, "This goes on when the shell closes.");
    long bytes =
        work.run(
            "stillpoint-copy",
            () ->
                engine
                    .snapshots()
                    .copy(
                        instance,
                        file,
                        sofar ->
                            work.update(() -> String.format(Locale.ROOT, "%,d bytes", sofar))));
    return String.format(Locale.ROOT, "Copied %,d bytes to %s.", bytes, arguments.operand(1));
  }
}
