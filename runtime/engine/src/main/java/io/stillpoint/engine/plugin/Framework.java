package io.stillpoint.engine.plugin;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.engine.admin.AdminException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.FrameworkWiring;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The framework's own steps on one bundle. None is called in a callback of the framework. Those
 * that run a bundle's code have a bound, since that code may block (RT-6): the framework goes on
 * without the bundle, which stays where it is stuck.
 */
final class Framework {
  private static final Logger LOG = LoggerFactory.getLogger(Framework.class);
  private static final long REFRESH_SECONDS = 10;

  /** How long a bundle's own code may take to start or to stop. */
  private static final long CODE_SECONDS = 10;

  /** How long it may take to end when it was interrupted after that. */
  private static final long INTERRUPTED_SECONDS = 1;

  /** That of the distribution's backends (docs/operating/README.md): they stop after the engine. */
  private static final int START_LEVEL = 2;

  private final BundleContext context;

  Framework(BundleContext context) {
    this.context = context;
  }

  /** A step that runs a bundle's code. */
  @FunctionalInterface
  private interface Code {
    void run() throws BundleException;
  }

  private static void bounded(Bundle bundle, String what, Code code) throws BundleException {
    FutureTask<Void> task =
        new FutureTask<>(
            () -> {
              code.run();
              return null;
            });
    Thread thread = new Thread(task, "stillpoint-" + what + "-" + bundle.getSymbolicName());
    thread.setDaemon(true);
    thread.start();
    try {
      try {
        task.get(CODE_SECONDS, TimeUnit.SECONDS);
      } catch (TimeoutException e) {
        thread.interrupt();
        task.get(INTERRUPTED_SECONDS, TimeUnit.SECONDS);
      }
    } catch (TimeoutException e) {
      throw new BundleException(
          bundle.getSymbolicName()
              + " blocks in its "
              + what
              + " since "
              + (CODE_SECONDS + INTERRUPTED_SECONDS)
              + " s; only a restart of the server frees what it holds.");
    } catch (ExecutionException e) {
      throw e.getCause() instanceof BundleException thrown
          ? thrown
          : new BundleException(e.getCause().toString(), e.getCause());
    } catch (InterruptedException e) {
      thread.interrupt();
      Thread.currentThread().interrupt();
      throw new BundleException("Interrupted: the server is being stopped.");
    }
  }

  /** Whether a bundle's code blocks in its start or stop: then nothing can be done with it. */
  static boolean isStuck(Bundle bundle) {
    return bundle.getState() == Bundle.STARTING || bundle.getState() == Bundle.STOPPING;
  }

  /** Installs a jar; it is not started. */
  Bundle install(Path jar, String symbolicName) throws BundleException {
    try (InputStream in = Files.newInputStream(jar)) {
      Bundle bundle = context.installBundle("stillpoint:" + symbolicName, in);
      bundle.adapt(BundleStartLevel.class).setStartLevel(START_LEVEL);
      return bundle;
    } catch (IOException e) {
      throw new BundleException(jar + " cannot be read: " + e.getMessage(), e);
    }
  }

  /** Removes a bundle that does not run, its classes too. */
  void uninstall(Bundle bundle) throws BundleException {
    if (isStuck(bundle)) {
      throw new BundleException(bundle.getSymbolicName() + " still blocks in its start or stop.");
    }
    bundle.uninstall();
    refresh(bundle);
  }

  /** The factory PID of the configurations that make instances of a backend. */
  static String configurations(Bundle bundle) {
    return bundle
        .adapt(BundleRevision.class)
        .getDeclaredCapabilities(BackendProperties.CAPABILITY)
        .stream()
        .map(one -> one.getAttributes().get(BackendProperties.CAPABILITY_PID))
        .filter(Objects::nonNull)
        .map(Object::toString)
        .findFirst()
        .orElse(bundle.getSymbolicName());
  }

  /** Replaces the content of a bundle that does not run. */
  void update(Bundle bundle, Path jar) throws BundleException {
    try (InputStream in = Files.newInputStream(jar)) {
      bundle.update(in);
    } catch (IOException e) {
      throw new BundleException(jar + " cannot be read: " + e.getMessage(), e);
    }
    refresh(bundle);
  }

  /**
   * Lets go of the classes that the bundle had, if the framework has not done so: only where no
   * other bundle would be restarted by it.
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
          closure.stream().filter(one -> one != bundle).map(Bundle::getSymbolicName).toList());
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
      if (!refreshed.await(REFRESH_SECONDS, TimeUnit.SECONDS)) {
        LOG.warn(
            "The refresh of {} has not ended within {} s.",
            bundle.getSymbolicName(),
            REFRESH_SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Stops a bundle, so that it starts again with the server. */
  void stop(Bundle bundle) throws BundleException {
    if (bundle.getState() != Bundle.ACTIVE && bundle.getState() != Bundle.STARTING) {
      return;
    }
    try {
      bounded(bundle, "stop", () -> bundle.stop(Bundle.STOP_TRANSIENT));
    } catch (BundleException e) {
      // What its activator throws is passed on when the bundle has stopped.
      if (bundle.getState() != Bundle.RESOLVED) {
        throw e;
      }
      LOG.warn("{} failed in its stop, and has stopped", bundle.getSymbolicName(), e);
    }
  }

  /** Starts a bundle, now and with the server. */
  void start(Bundle bundle) throws BundleException {
    bounded(bundle, "start", () -> bundle.start(Bundle.START_ACTIVATION_POLICY));
  }

  /** Every bundle but one and the framework's own. */
  List<Bundle> others(Bundle bundle) {
    return Arrays.stream(context.getBundles())
        .filter(other -> other != bundle && other.getBundleId() != Constants.SYSTEM_BUNDLE_ID)
        .toList();
  }

  /** The bundle of a symbolic name; null if there is none. */
  Bundle find(String symbolicName) {
    for (Bundle bundle : context.getBundles()) {
      if (symbolicName.equals(bundle.getSymbolicName())) {
        return bundle;
      }
    }
    return null;
  }

  /** What a bundle could not do, without the resolver's dump. */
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

  static AdminException failed(String what, BundleException e) {
    return new AdminException(what + ": " + reason(e));
  }
}
