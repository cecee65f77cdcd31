package io.stillpoint.plugins.lifecycle;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.plugins.jar.BundleFile;
import io.stillpoint.support.concurrent.Failures;
import io.stillpoint.support.concurrent.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.framework.wiring.FrameworkWiring;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wraps the OSGi operations on a single bundle. Start and stop run the bundle's own code, which may
 * block, so they time out and leave the bundle in its intermediate state (RT-6). Must not be called
 * from an OSGi callback.
 */
final class FrameworkOperations {
  private static final Logger LOG = LoggerFactory.getLogger(FrameworkOperations.class);
  private static final long REFRESH_TIMEOUT_SECONDS = 10;

  private static final long ACTIVATOR_TIMEOUT_SECONDS = 10;

  /** Extra time for an activator to return after it timed out and was interrupted. */
  private static final long INTERRUPT_GRACE_SECONDS = 1;

  private final BundleContext context;

  FrameworkOperations(BundleContext context) {
    this.context = context;
  }

  @FunctionalInterface
  private interface BundleAction {
    void run() throws BundleException;
  }

  private static void runWithTimeout(Bundle bundle, String operation, BundleAction action)
      throws BundleException {
    FutureTask<Void> task =
        new FutureTask<>(
            () -> {
              action.run();
              return null;
            });
    Thread thread = Threads.start("stillpoint-" + operation + "-" + bundle.getSymbolicName(), task);
    try {
      try {
        task.get(ACTIVATOR_TIMEOUT_SECONDS, TimeUnit.SECONDS);
      } catch (TimeoutException e) {
        thread.interrupt();
        task.get(INTERRUPT_GRACE_SECONDS, TimeUnit.SECONDS);
      }
    } catch (TimeoutException e) {
      throw new BundleException(
          bundle.getSymbolicName()
              + " has been blocked in its "
              + operation
              + " for "
              + (ACTIVATOR_TIMEOUT_SECONDS + INTERRUPT_GRACE_SECONDS)
              + " s; restart the server to release its resources.");
    } catch (ExecutionException e) {
      throw e.getCause() instanceof BundleException thrown
          ? thrown
          : new BundleException(Failures.cause(e).toString(), Failures.cause(e));
    } catch (InterruptedException e) {
      thread.interrupt();
      Thread.currentThread().interrupt();
      throw new BundleException("Interrupted: the server is being stopped.");
    }
  }

  /**
   * Returns whether a bundle is blocked in its start or stop, which prevents any further operation.
   */
  static boolean isStuck(Bundle bundle) {
    return bundle.getState() == Bundle.STARTING || bundle.getState() == Bundle.STOPPING;
  }

  /** Installs a jar without starting it. */
  Bundle install(Path jar, String symbolicName) throws BundleException {
    try (InputStream in = Files.newInputStream(jar)) {
      Bundle bundle = context.installBundle("stillpoint:" + symbolicName, in);
      bundle.adapt(BundleStartLevel.class).setStartLevel(BundleFile.BACKEND_START_LEVEL);
      return bundle;
    } catch (IOException e) {
      throw new BundleException(jar + " cannot be read: " + e.getMessage(), e);
    }
  }

  /** Uninstalls a stopped bundle and releases its classes. */
  void uninstall(Bundle bundle) throws BundleException {
    if (isStuck(bundle)) {
      throw new BundleException(
          bundle.getSymbolicName() + " is still blocked in its start or stop.");
    }
    bundle.uninstall();
    refresh(bundle);
  }

  /** Replaces the content of a stopped bundle. */
  void update(Bundle bundle, Path jar) throws BundleException {
    try (InputStream in = Files.newInputStream(jar)) {
      bundle.update(in);
    } catch (IOException e) {
      throw new BundleException(jar + " cannot be read: " + e.getMessage(), e);
    }
    refresh(bundle);
  }

  /**
   * Releases the classes of a bundle's previous revision, unless that would restart other bundles.
   */
  void refresh(Bundle bundle) {
    FrameworkWiring wiring =
        context.getBundle(Constants.SYSTEM_BUNDLE_LOCATION).adapt(FrameworkWiring.class);
    if (!wiring.getRemovalPendingBundles().contains(bundle)) {
      return;
    }
    Collection<Bundle> closure = wiring.getDependencyClosure(List.of(bundle));
    if (closure.size() > 1) {
      LOG.warn(
          "The old classes of {} stay in memory until the server's next start: {} use them.",
          bundle.getSymbolicName(),
          closure.stream().filter(other -> other != bundle).map(Bundle::getSymbolicName).toList());
      return;
    }
    CountDownLatch refreshed = new CountDownLatch(1);
    wiring.refreshBundles(
        List.of(bundle),
        event -> {
          if (event.getType() == FrameworkEvent.PACKAGES_REFRESHED) {
            refreshed.countDown();
          }
        });
    try {
      if (!refreshed.await(REFRESH_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        LOG.warn(
            "The refresh of {} did not finish within {} s.",
            bundle.getSymbolicName(),
            REFRESH_TIMEOUT_SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Stops a bundle transiently, so that it starts again with the server. */
  void stop(Bundle bundle) throws BundleException {
    if (bundle.getState() != Bundle.ACTIVE && bundle.getState() != Bundle.STARTING) {
      return;
    }
    try {
      runWithTimeout(bundle, "stop", () -> bundle.stop(Bundle.STOP_TRANSIENT));
    } catch (BundleException e) {
      // The framework rethrows an activator's exception even though the bundle has stopped.
      if (bundle.getState() != Bundle.RESOLVED) {
        throw e;
      }
      LOG.warn("{} stopped, but its activator threw an exception", bundle.getSymbolicName(), e);
    }
  }

  void start(Bundle bundle) throws BundleException {
    runWithTimeout(bundle, "start", () -> bundle.start(Bundle.START_ACTIVATION_POLICY));
  }

  /** Returns all bundles except the given one and the system bundle. */
  List<Bundle> otherBundles(Bundle bundle) {
    return Arrays.stream(context.getBundles())
        .filter(other -> other != bundle && other.getBundleId() != Constants.SYSTEM_BUNDLE_ID)
        .toList();
  }

  /** Returns the bundle with a symbolic name, or null. */
  @Nullable Bundle find(String symbolicName) {
    for (Bundle bundle : context.getBundles()) {
      if (symbolicName.equals(bundle.getSymbolicName())) {
        return bundle;
      }
    }
    return null;
  }

  /** Returns a one-line cause, without the resolver's detailed report. */
  static String reason(BundleException e) {
    Throwable cause = e;
    while (cause.getCause() != null && e.getType() != BundleException.RESOLVE_ERROR) {
      cause = cause.getCause();
      if (!(cause instanceof BundleException)) {
        break;
      }
    }
    String text = cause.getMessage() == null ? cause.toString() : cause.getMessage();
    return text.lines().findFirst().orElse(text).strip();
  }

  static AdminException failure(String operation, BundleException e) {
    return new AdminException(operation + ": " + reason(e));
  }
}
