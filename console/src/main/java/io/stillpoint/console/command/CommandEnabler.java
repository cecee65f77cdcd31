package io.stillpoint.console.command;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.support.concurrent.Wait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.osgi.util.promise.Promise;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enables this bundle's commands when the first one is needed. They are declared with {@code
 * enabled = false}, because registering them and tracking their references would slow every start
 * of the server. Thread-safe.
 */
@Component(service = CommandEnabler.class)
public final class CommandEnabler {
  private static final Logger LOG = LoggerFactory.getLogger(CommandEnabler.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  private final BundleContext context;
  private final ServiceComponentRuntime runtime;
  private boolean enabled;

  @Activate
  public CommandEnabler(BundleContext context, @Reference ServiceComponentRuntime runtime) {
    this.context = context;
    this.runtime = runtime;
  }

  /**
   * Enables the commands, and waits until their services are registered. Returns at once if an
   * earlier call has succeeded. A timeout is logged, and the next call tries again.
   */
  public synchronized void enableAll() {
    if (enabled) {
      return;
    }
    List<Promise<Void>> registrations = new ArrayList<>();
    for (ComponentDescriptionDTO component :
        runtime.getComponentDescriptionDTOs(context.getBundle())) {
      if (component.properties.containsKey(CommandName.PROPERTY)) {
        registrations.add(runtime.enableComponent(component));
      }
    }
    Deadline deadline = Deadline.after(TIMEOUT);
    enabled =
        Wait.until(deadline, POLL_INTERVAL, () -> registrations.stream().allMatch(Promise::isDone));
    if (!enabled) {
      LOG.warn("Some shell commands are still not registered after {} s.", TIMEOUT.toSeconds());
    }
  }
}
