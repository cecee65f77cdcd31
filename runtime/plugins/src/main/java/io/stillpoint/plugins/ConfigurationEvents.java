package io.stillpoint.plugins;

import io.stillpoint.server.config.ConfigurationProperties;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.cm.ConfigurationListener;

/**
 * Runs tasks on the one thread on which Config Admin delivers changes to all components. Only an
 * event reaches that thread, so each task deletes an empty configuration of its own, and listens
 * for that deletion. Thread-safe.
 */
public record ConfigurationEvents(BundleContext context, ConfigurationAdmin admin) {
  /** The factory PID of the empty configurations, which Config Admin neither stores nor lists. */
  public static final String TASK_PID = "io.stillpoint.plugins.task";

  /**
   * Runs a short task after the changes made so far, and before any later change. Does not wait.
   */
  public <T> CompletableFuture<T> submit(Supplier<T> task) {
    CompletableFuture<Void> reached = new CompletableFuture<>();
    CompletableFuture<T> result = reached.thenApply(nothing -> task.get());
    try {
      Configuration empty =
          admin.createFactoryConfiguration(TASK_PID, ConfigurationProperties.ANY_BUNDLE);
      String pid = empty.getPid();
      ConfigurationListener listener =
          event -> {
            if (event.getPid().equals(pid)) {
              reached.complete(null);
            }
          };
      ServiceRegistration<?> registration =
          context.registerService(ConfigurationListener.class, listener, null);
      var _ = result.whenComplete((value, failure) -> registration.unregister());
      empty.delete();
      return result;
    } catch (IOException e) {
      result.cancel(false);
      throw new UncheckedIOException(e);
    }
  }
}
