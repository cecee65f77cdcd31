package io.stillpoint.plugins.lifecycle;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.RolloutSettings;
import io.stillpoint.plugins.jar.BundleFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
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
 * block, so they are interrupted at a time limit. If that does not help, the bundle joins the
 * {@link StuckBundles} (RT-6). Must not be called from an OSGi callback.
 */
final class FrameworkOperations {
  private static final Logger LOG = LoggerFactory.getLogger(FrameworkOperations.class);
  private static final long REFRESH_TIMEOUT_SECONDS = 10;

  /** The starts that nobody waits for. */
  private final Map<Bundle, BundleCall> backgroundStarts = new ConcurrentHashMap<>();

  private final BundleContext context;
  private final Supplier<RolloutSettings> limits;
  private final StuckBundles stuck;

  FrameworkOperations(BundleContext context, Supplier<RolloutSettings> limits, StuckBundles stuck) {
    this.context = context;
    this.limits = limits;
    this.stuck = stuck;
  }

  /** How a bundle's code has returned from a start or stop. */
  enum Ending {
    IN_TIME,
    /** The code may have skipped some of its work. */
    INTERRUPTED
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
          closure.stream()
              .filter(other -> !other.equals(bundle))
              .map(Bundle::getSymbolicName)
              .toList());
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
  Ending stop(Bundle bundle) throws BundleException, InterruptedException {
    endBackgroundStart(bundle);
    if (bundle.getState() == Bundle.INSTALLED || bundle.getState() == Bundle.RESOLVED) {
      return Ending.IN_TIME;
    }
    BundleCall call =
        new BundleCall(
            "stop-" + bundle.getSymbolicName(),
            limits.get().stop(),
            () -> bundle.stop(Bundle.STOP_TRANSIENT));
    Ending ending = end(bundle, call, "stopping");
    try {
      call.rethrow();
    } catch (BundleException e) {
      // The framework rethrows an activator's exception even though the bundle has stopped.
      if (bundle.getState() != Bundle.RESOLVED) {
        throw stuck.add(
            bundle, "cannot be stopped (" + reason(e) + ")", StuckBundles.NEVER_RELEASED);
      }
      LOG.warn("{} stopped, but its activator threw an exception", bundle.getSymbolicName(), e);
    }
    return ending;
  }

  void start(Bundle bundle) throws BundleException, InterruptedException {
    stuck.requireAbsent(bundle);
    endBackgroundStart(bundle);
    BundleCall call = beginStart(bundle, () -> bundle.start(Bundle.START_ACTIVATION_POLICY));
    if (end(bundle, call, "starting") == Ending.INTERRUPTED) {
      throw new BundleException(
          "It hung for longer than rollout.startMillis, and was interrupted.");
    }
    call.rethrow();
  }

  /** Starts a bundle that may take any time, because there is no other version to return to. */
  void startInBackground(Bundle bundle) {
    backgroundStarts.put(
        bundle,
        beginStart(
            bundle,
            () -> {
              try {
                bundle.start(Bundle.START_ACTIVATION_POLICY);
              } catch (BundleException e) {
                LOG.error(
                    "The bundle {} failed to start: {}", bundle.getSymbolicName(), reason(e), e);
                throw e;
              }
            }));
  }

  /** Returns the starts in the background, until the next start or stop of their bundles. */
  Map<Bundle, BundleCall> backgroundStarts() {
    return Map.copyOf(backgroundStarts);
  }

  private BundleCall beginStart(Bundle bundle, BundleCall.Action action) {
    return new BundleCall("start-" + bundle.getSymbolicName(), limits.get().start(), action);
  }

  private void endBackgroundStart(Bundle bundle) throws BundleException, InterruptedException {
    BundleCall call = backgroundStarts.remove(bundle);
    if (call != null) {
      end(bundle, call, "starting");
    }
  }

  private Ending end(Bundle bundle, BundleCall call, String activity)
      throws BundleException, InterruptedException {
    if (call.await()) {
      return Ending.IN_TIME;
    }
    LOG.warn(
        "Interrupting {} {}, which hangs while {}.",
        bundle.getSymbolicName(),
        bundle.getVersion(),
        activity);
    if (!call.interrupt()) {
      throw stuck.add(bundle, "hangs while " + activity, call::hasEnded);
    }
    return Ending.INTERRUPTED;
  }

  /** Returns all bundles except the given one and the system bundle. */
  List<Bundle> otherBundles(Bundle bundle) {
    return Arrays.stream(context.getBundles())
        .filter(other -> !other.equals(bundle) && other.getBundleId() != Constants.SYSTEM_BUNDLE_ID)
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
