package io.stillpoint.console.server;

import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ShellCommand;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;

/** Starts a graceful shutdown by stopping the OSGi framework. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("server:stop")
@Command(header = "Stops the server after finishing requests in flight.", footer = "  server:stop")
public final class ServerStop extends ShellCommand {
  @Activate BundleContext context;

  @Override
  protected String execute() {
    try {
      // Returns immediately: the framework stops its bundles on another thread.
      context.getBundle(Constants.SYSTEM_BUNDLE_LOCATION).stop();
    } catch (BundleException e) {
      throw CommandException.failed("Cannot stop the server: " + e.getMessage());
    }
    return "Stopping.";
  }
}
