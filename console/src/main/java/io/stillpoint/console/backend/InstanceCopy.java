package io.stillpoint.console.backend;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ProgressBar.Unit;
import io.stillpoint.console.command.ProgressReporter;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.Formats;
import io.stillpoint.engine.admin.Progress;
import io.stillpoint.engine.admin.Snapshots;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Takes an online copy of an embedded database. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("instance:copy")
@Command(
    header = "Copies an embedded database to a file while it serves.",
    footer = "  instance:copy local /srv/copies/local.db")
public final class InstanceCopy extends ShellCommand {
  @Reference volatile Optional<Snapshots> snapshotService;

  @Parameters(index = "0", paramLabel = "INSTANCE", description = "The instance to copy.")
  String instance;

  @Parameters(
      index = "1",
      paramLabel = "FILE",
      description = "The path of a new file, or folder for some backends, on the server.")
  Path file;

  @Override
  protected String execute() {
    Snapshots snapshots = require(snapshotService);
    ProgressReporter reporter =
        new ProgressReporter(
            System.err, "The copy continues if the shell closes.", "Copying", Unit.BYTES);
    long start = System.nanoTime();
    LongConsumer progress =
        bytes ->
            reporter.update(new Progress(bytes, 0, Duration.ofNanos(System.nanoTime() - start)));
    long size = reporter.run("stillpoint-copy", () -> snapshots.copy(instance, file, progress));
    return "Copied " + Formats.bytes(size) + " to " + file + ".";
  }
}
