package io.stillpoint.console.health;

import static org.apache.felix.hc.api.Result.Status.CRITICAL;
import static org.apache.felix.hc.api.Result.Status.OK;
import static org.apache.felix.hc.api.Result.Status.WARN;

import io.stillpoint.server.config.EndpointStatus;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;

/**
 * Fails if the DynamoDB endpoint is closed or draining, and warns if it has rejected a change of
 * settings.
 */
@Component(property = {"hc.name=endpoint", "hc.tags=" + HealthMonitor.READY})
public final class EndpointCheck implements HealthCheck {
  private final BundleContext context;

  @Activate
  public EndpointCheck(BundleContext context) {
    this.context = context;
  }

  @Override
  public Result execute() {
    ServiceReference<?> endpoint = context.getServiceReference(Listeners.ENDPOINT_SERVICE);
    if (endpoint == null) {
      return new Result(CRITICAL, "The HTTP bundle is not running.");
    }
    // The console does not import the http bundle, whose Endpoint names the other properties.
    if (EndpointStatus.of(endpoint::getProperty) != EndpointStatus.LISTENING) {
      return new Result(CRITICAL, String.valueOf(endpoint.getProperty("stillpoint.http.reason")));
    }
    String detail = "Listening on " + endpoint.getProperty("stillpoint.http.address");
    Object rejection = endpoint.getProperty("stillpoint.http.configuration.refused");
    return rejection == null
        ? new Result(OK, detail)
        : new Result(
            WARN,
            detail + ", but the change to etc/io.stillpoint.http.cfg was rejected: " + rejection);
  }
}
