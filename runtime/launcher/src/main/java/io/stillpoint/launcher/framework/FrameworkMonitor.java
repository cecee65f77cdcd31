package io.stillpoint.launcher.framework;

import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.Constants;
import org.osgi.framework.SynchronousBundleListener;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.BundleRevisions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows bundle events to track which bundle is starting and whether the framework is stopping. It
 * also warns of an update that needs a refresh. Thread safe.
 */
final class FrameworkMonitor implements SynchronousBundleListener {
  private static final Logger LOG = LoggerFactory.getLogger(FrameworkMonitor.class);

  private final Semaphore started = new Semaphore(0);
  private final CountDownLatch stopping = new CountDownLatch(1);
  private volatile @Nullable Start latest;

  private record Start(Bundle bundle, Thread thread) {}

  @Override
  public void bundleChanged(BundleEvent event) {
    if (event.getType() == BundleEvent.STARTING) {
      latest = new Start(event.getBundle(), Thread.currentThread());
    } else if (event.getType() == BundleEvent.STOPPING
        && event.getBundle().getBundleId() == Constants.SYSTEM_BUNDLE_ID) {
      markStopping();
    } else if (event.getType() == BundleEvent.UPDATED) {
      warnOfDependents(event.getBundle());
    }
  }

  /**
   * Until a refresh, the bundles that use the old classes cannot see the new version's services.
   */
  private static void warnOfDependents(Bundle updated) {
    List<String> dependents =
        updated.adapt(BundleRevisions.class).getRevisions().stream()
            .flatMap(revision -> Stream.ofNullable(revision.getWiring()))
            .flatMap(wiring ->
                Stream.ofNullable(wiring.getProvidedWires(BundleRevision.PACKAGE_NAMESPACE)))
            .flatMap(List::stream)
            .map(wire -> wire.getRequirer().getSymbolicName())
            .distinct()
            .toList();
    if (!dependents.isEmpty()) {
      LOG.warn(
          "The bundle {} was updated, but {} still use its old classes, and may not find its services. Refresh the bundle, or restart the server.",
          updated.getSymbolicName(),
          dependents);
    }
  }

  /** Records that the framework has reached the requested start level. */
  void markStarted() {
    started.release();
  }

  /** Waits until that level is reached or shutdown begins. Returns false on timeout. */
  boolean awaitStart(long nanos) throws InterruptedException {
    return isStopping() || started.tryAcquire(nanos, TimeUnit.NANOSECONDS);
  }

  /** Records that shutdown has begun. */
  void markStopping() {
    stopping.countDown();
    // A stopping framework never reports that it reached its start level.
    started.release();
  }

  boolean isStopping() {
    return stopping.getCount() == 0;
  }

  /** Waits indefinitely for shutdown to begin. */
  void awaitStopping() throws InterruptedException {
    stopping.await();
  }

  /** Describes the bundle that began to start last. Bundles start sequentially. */
  String describeStart() {
    Start start = latest;
    return start == null
        ? "the framework, which has started no bundle yet"
        : "the bundle " + start.bundle().getSymbolicName() + ", which is still starting";
  }

  /** Logs the stack trace of the thread that is starting a bundle. */
  void logBlockedStart() {
    Start start = latest;
    if (start != null) {
      Throwable stack = new Throwable("stack trace of the starting thread");
      stack.setStackTrace(start.thread().getStackTrace());
      LOG.info("The bundle {} is still starting:", start.bundle().getSymbolicName(), stack);
    }
  }
}
