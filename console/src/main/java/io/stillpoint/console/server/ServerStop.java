package io.stillpoint.console.server;

import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.Shell;
import io.stillpoint.console.command.ShellCommand;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import picocli.CommandLine.Command;

/** Starts a graceful shutdown by stopping the OSGi framework. */
@Command(
    name = "server:stop",
    header = "Stops the server after finishing requests in flight.",
    footer = "  server:stop")
public final class ServerStop extends ShellCommand {
  @Override
  protected String execute(Shell shell) {
    try {
      // Returns immediately: the framework stops its bundles on another thread.
      shell.context().getBundle(Constants.SYSTEM_BUNDLE_LOCATION).stop();
    } catch (BundleException e) {
      throw CommandException.failed("Cannot stop the server: " + e.getMessage());
    }
    return "Stopping.";
  }
}
