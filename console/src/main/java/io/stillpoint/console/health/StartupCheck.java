package io.stillpoint.console.health;

import static org.apache.felix.hc.api.Result.Status.CRITICAL;
import static org.apache.felix.hc.api.Result.Status.OK;

import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;

/** Fails until the launcher has found the server ready. */
@Component(property = {"hc.name=startup", "hc.tags=" + HealthMonitor.READY})
public final class StartupCheck implements HealthCheck {
  /** The launcher publishes this service property until the server is ready. */
  private static final String WAITING_FOR = "stillpoint.startup.waitingFor";

  private final BundleContext context;

  @Activate
  public StartupCheck(BundleContext context) {
    this.context = context;
  }

  @Override
  public Result execute() {
    try {
      ServiceReference<?>[] starting =
          context.getAllServiceReferences(null, "(" + WAITING_FOR + "=*)");
      return starting == null
          ? new Result(OK, "Finished")
          : new Result(CRITICAL, "Waiting for " + starting[0].getProperty(WAITING_FOR));
    } catch (InvalidSyntaxException e) {
      throw new IllegalStateException(e);
    }
  }
}
