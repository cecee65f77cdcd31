package io.stillpoint.console.server;

import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.NeedsNoGrant;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.server.config.Lifecycle;
import java.util.Collection;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;

/**
 * Starts a graceful shutdown through the launcher's drain or, if there is none, by stopping the
 * OSGi framework.
 */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("server:stop")
@NeedsNoGrant
@Command(header = "Stops the server after finishing requests in flight.", footer = "  server:stop")
public final class ServerStop extends ShellCommand {
  @Activate BundleContext context;

  @Override
  protected String execute() {
    try {
      Collection<ServiceReference<Runnable>> drains =
          context.getServiceReferences(Runnable.class, "(" + Lifecycle.STOP_REQUEST + "=*)");
      // Both return immediately, and stop the bundles on another thread.
      if (drains.isEmpty()) {
        context.getBundle(Constants.SYSTEM_BUNDLE_LOCATION).stop();
      } else {
        context.getService(drains.iterator().next()).run();
      }
    } catch (BundleException | InvalidSyntaxException e) {
      throw CommandException.failed("Cannot stop the server: " + e.getMessage());
    }
    return "Stopping.";
  }
}
