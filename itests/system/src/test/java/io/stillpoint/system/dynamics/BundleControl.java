package io.stillpoint.system.dynamics;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.stillpoint.system.FelixServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.wiring.BundleWiring;
import org.osgi.framework.wiring.FrameworkWiring;

/** Stops, starts and refreshes one bundle, and tracks its old class loaders to detect leaks. */
final class BundleControl {
  private static final String INSTANCE = "local";
  private static final long TIMEOUT_SECONDS = 30;

  private final FelixServer server;
  private final Bundle bundle;

  /** Old class loaders, keyed by bundle name and the event that replaced them. */
  private final Map<String, WeakReference<ClassLoader>> replaced = new LinkedHashMap<>();

  BundleControl(FelixServer server, String symbolicName) {
    this.server = server;
    bundle =
        Arrays.stream(server.context().getBundles())
            .filter(one -> symbolicName.equals(one.getSymbolicName()))
            .findFirst()
            .orElseThrow();
  }

  String version() {
    return bundle.getVersion().toString();
  }

  /** Tracks the current class loader. Call before an update or uninstall. */
  void trackLoader() {
    replaced.put(
        bundle.getSymbolicName() + ", update " + replaced.size(),
        new WeakReference<>(bundle.adapt(BundleWiring.class).getClassLoader()));
  }

  void stop() throws BundleException {
    bundle.stop();
  }

  /** Starts the bundle. Use {@link #awaitServing} to wait until it accepts requests. */
  void start() throws BundleException {
    bundle.start();
  }

  void awaitServing() {
    server.awaitServing(INSTANCE);
  }

  /**
   * Replaces the class loaders of the bundle and its dependents, and waits until the server is
   * serving.
   */
  void refresh() throws InterruptedException {
    FrameworkWiring framework = server.context().getBundle(0).adapt(FrameworkWiring.class);
    List<Bundle> bundles = List.of(bundle);
    for (Bundle one : framework.getDependencyClosure(bundles)) {
      replaced.put(
          one.getSymbolicName() + ", refresh " + replaced.size(),
          new WeakReference<>(one.adapt(BundleWiring.class).getClassLoader()));
    }
    CountDownLatch refreshed = new CountDownLatch(1);
    framework.refreshBundles(
        bundles,
        event -> {
          if (event.getType() == FrameworkEvent.PACKAGES_REFRESHED) {
            refreshed.countDown();
          }
        });
    assertTrue(
        refreshed.await(TIMEOUT_SECONDS, TimeUnit.SECONDS),
        () -> "the refresh has not completed: " + refreshStack());
    awaitServing();
  }

  /** Tells a blocked refresh from a slow one. */
  private static List<StackTraceElement> refreshStack() {
    return Thread.getAllStackTraces().entrySet().stream()
        .filter(thread -> thread.getKey().getName().equals("FelixFrameworkWiring"))
        .flatMap(thread -> Arrays.stream(thread.getValue()))
        .toList();
  }

  /** Asserts that every tracked class loader can be garbage collected. */
  void assertOldLoadersCollected() {
    assertTrue(!replaced.isEmpty(), "at least one class loader was replaced");
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
    while (!reachableLoaders().isEmpty()) {
      if (System.nanoTime() - end > 0) {
        throw new AssertionError(
            "[class loaders] still reachable "
                + TIMEOUT_SECONDS
                + " s after a refresh: "
                + reachableLoaders()
                + "; heap dump: "
                + dumpHeap());
      }
      RecordMethodCaches.evict();
      System.gc();
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(500));
    }
  }

  /** Saves the live objects, because a leak that depends on timing is hard to reproduce. */
  private static Path dumpHeap() {
    Path file = Path.of("target", "loader-leak-" + UUID.randomUUID() + ".hprof").toAbsolutePath();
    try {
      ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
          .dumpHeap(file.toString(), true);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return file;
  }

  private List<String> reachableLoaders() {
    return replaced.entrySet().stream()
        .filter(one -> one.getValue().get() != null)
        .map(Map.Entry::getKey)
        .toList();
  }
}
