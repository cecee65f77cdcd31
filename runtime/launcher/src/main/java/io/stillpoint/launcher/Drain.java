package io.stillpoint.launcher;

import io.stillpoint.launcher.data.DataFolder;
import io.stillpoint.launcher.error.ExitStatus;
import io.stillpoint.launcher.framework.Readiness;
import io.stillpoint.launcher.log.Terminal;
import io.stillpoint.server.config.Lifecycle;
import io.stillpoint.support.concurrent.Threads;
import io.stillpoint.support.config.Platform;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.service.condition.Condition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays a requested shutdown, so that load balancers and clients can move to other servers (HA-5).
 * The drain ends by exiting, which runs the {@link ShutdownHook}. Ctrl-C runs that hook directly.
 */
final class Drain {
  private static final Logger LOG = LoggerFactory.getLogger(Drain.class);

  private final DrainTime time;
  private final BundleContext context;
  private final DataFolder folder;
  private final Terminal terminal;
  private final AtomicBoolean requested = new AtomicBoolean();

  Drain(DrainTime time, BundleContext context, DataFolder folder, Terminal terminal) {
    this.time = time;
    this.context = context;
    this.folder = folder;
    this.terminal = terminal;
  }

  /** Takes over SIGTERM and {@code server:stop}. Call it once the server can have clients. */
  void install() {
    if (!time.equals(DrainTime.NONE)) {
      Runnable request = () -> Threads.start("stillpoint-drain", this::drainAndExit);
      try {
        Platform.onTermSignal(request);
      } catch (ReflectiveOperationException e) {
        LOG.warn(
            "SIGTERM will stop this server without a drain. Use a Java runtime with the module jdk.unsupported, and without -Xrs.",
            e);
      }

      context.registerService(
          Runnable.class,
          request,
          FrameworkUtil.asDictionary(Map.of(Lifecycle.STOP_REQUEST, true)));
    }
  }

  /** Only the first request waits, so a second one cuts the drain short. */
  private void drainAndExit() {
    try {
      if (!requested.getAndSet(true)) {
        Duration wait = Readiness.endpointAddress(context).map(time::at).orElse(Duration.ZERO);
        if (!wait.isZero()) {
          // On another thread, so that a stuck bundle or disk cannot prolong the wait.
          Threads.start("stillpoint-drain-notice", () -> announce(wait));
          // Wait needs the SPI, which only bundles can load.
          Thread.sleep(wait.toMillis());
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      System.exit(ExitStatus.OK.code());
    }
  }

  private void announce(Duration wait) {
    try {
      context.registerService(
          Condition.class,
          Condition.INSTANCE,
          FrameworkUtil.asDictionary(Map.of(Condition.CONDITION_ID, Lifecycle.DRAINING)));
      String line =
          "Draining for %d s: not ready, but still serving. A second signal stops the server now."
              .formatted(wait.toSeconds());
      LOG.info("{}", line);
      terminal.info(line);
      folder.recordDrain(wait);
    } catch (IOException | IllegalStateException e) {
      // A second request may have stopped the framework and closed the folder.
      LOG.info("Cannot announce the drain: {}", e.toString());
    }
  }
}
