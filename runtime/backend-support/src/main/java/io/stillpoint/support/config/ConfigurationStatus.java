package io.stillpoint.support.config;

import io.stillpoint.api.backend.InstanceConfiguration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;

/**
 * Publishes what is wrong with one component's configuration, for the {@code configuration} health
 * check (OPS-5). {@link InstanceConfiguration} defines the service. Problems are sentences that
 * name the key, and must not contain secrets. Thread-safe.
 */
public final class ConfigurationStatus implements AutoCloseable {
  // The launcher reads these too, and does not have the SPI.
  public static final String PID = InstanceConfiguration.PROBLEM_PID;
  public static final String PROBLEM = InstanceConfiguration.PROBLEM;
  public static final String USABLE = InstanceConfiguration.USABLE;

  /**
   * Selects the services of a trial: a temporary instance that tests a changed configuration next
   * to the running one. The engine ignores them.
   */
  public static final String TRIAL_FILTER =
      "(service.pid=*" + InstanceConfiguration.TRIAL_MARK + "*)";

  private final @Nullable BundleContext context;
  private final String pid;
  private @Nullable ServiceRegistration<?> registration;

  /** Creates a status without a problem. With a null context, it publishes nothing. */
  public ConfigurationStatus(@Nullable BundleContext context, String pid) {
    this.context = context;
    this.pid = pid;
  }

  /**
   * Publishes a problem in place of the previous one.
   *
   * @param usable whether the component has valid settings to run on nevertheless
   */
  public synchronized void publish(String problem, boolean usable) {
    close();
    if (context != null) {
      Map<String, Object> properties = Map.of(PID, pid, PROBLEM, problem, USABLE, usable);
      registration =
          context.registerService(Object.class, this, FrameworkUtil.asDictionary(properties));
    }
  }

  /** Withdraws the problem. */
  @Override
  public synchronized void close() {
    if (registration != null) {
      registration.unregister();
      registration = null;
    }
  }
}
