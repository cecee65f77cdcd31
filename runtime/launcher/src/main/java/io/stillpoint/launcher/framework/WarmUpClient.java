package io.stillpoint.launcher.framework;

import io.stillpoint.support.concurrent.Threads;
import java.time.Duration;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls {@code Endpoint.warmUp}, by reflection because only bundles can load it. */
public record WarmUpClient(BundleContext context) {
  private static final Logger LOG = LoggerFactory.getLogger(WarmUpClient.class);

  /** The time for cleaning up, after which the start goes on regardless. */
  private static final Duration GRACE = Duration.ofSeconds(3);

  /** Waits for the warm-up, which never fails a start: the start's time limit only shortens it. */
  public void run(Duration requested, StartupProgress progress) throws InterruptedException {
    Duration limit = progress.shorten(requested.plus(GRACE));
    if (limit.compareTo(GRACE) <= 0) {
      return;
    }
    long end = System.nanoTime() + limit.toNanos();
    Thread warming = Threads.start("stillpoint-warm-up", () -> call(limit.minus(GRACE)));
    warming.join(StartupProgress.POLL_INTERVAL.toMillis());
    while (warming.isAlive() && System.nanoTime() - end < 0) {
      progress.show("the warm-up, which takes up to " + requested.toSeconds() + " s (--warm-up)");
      warming.join(StartupProgress.POLL_INTERVAL.toMillis());
    }
  }

  private void call(Duration limit) {
    try {
      ServiceReference<?>[] endpoints = context.getAllServiceReferences(Readiness.ENDPOINT, null);
      if (endpoints != null) {
        endpoints[0]
            .getBundle()
            .loadClass(Readiness.ENDPOINT)
            .getMethod("warmUp", Duration.class)
            .invoke(context.getService(endpoints[0]), limit);
      }
    } catch (ReflectiveOperationException | InvalidSyntaxException | RuntimeException e) {
      LOG.warn("The warm-up has failed, so the first requests may be slow.", e);
    }
  }
}
