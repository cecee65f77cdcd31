package io.stillpoint.console.backend;

import io.stillpoint.console.command.ProgressReporter;
import io.stillpoint.console.command.Shell;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.Formats;
import io.stillpoint.engine.admin.Snapshots;
import java.nio.file.Path;
import java.util.function.LongConsumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Takes an online copy of an embedded database. */
@Command(
    name = "backend:copy",
    header = "Copies an embedded database to a file while it serves.",
    footer = "  backend:copy local /srv/copies/local.db")
public final class BackendCopy extends ShellCommand {
  @Parameters(index = "0", paramLabel = "INSTANCE", description = "The instance to copy.")
  String instance;

  @Parameters(
      index = "1",
      paramLabel = "FILE",
      description = "The absolute path of a new file, or folder for some backends, on the server.")
  Path file;

  @Override
  protected String execute(Shell shell) {
    Snapshots snapshots = shell.service(Snapshots.class);
    ProgressReporter reporter =
        new ProgressReporter(System.err, "The copy continues if the shell closes.");
    LongConsumer progress = bytes -> reporter.update(() -> Formats.bytes(bytes) + " copied");
    long size = reporter.run("stillpoint-copy", () -> snapshots.copy(instance, file, progress));
    return "Copied " + Formats.bytes(size) + " to " + file + ".";
  }
}
