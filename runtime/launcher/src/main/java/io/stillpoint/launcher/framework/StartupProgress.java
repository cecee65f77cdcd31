package io.stillpoint.launcher.framework;

import io.stillpoint.launcher.error.ExitStatus;
import io.stillpoint.launcher.log.Terminal;
import io.stillpoint.server.config.Lifecycle;
import java.time.Duration;
import java.util.Dictionary;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.condition.Condition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the operator what a starting server waits for, and enforces the optional time limit. The
 * readiness probes of both listeners fail for as long as this class publishes {@link
 * Lifecycle#STARTING}. Not thread safe.
 */
public final class StartupProgress {
  /** How often a waiting caller should call {@link #waitingFor}. */
  static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  private static final String WAITING_FOR = "stillpoint.startup.waitingFor";
  private static final Logger LOG = LoggerFactory.getLogger(StartupProgress.class);

  /** The shortest time between two reports. A normal start ends before the first one. */
  private static final long MIN_REPORT_SECONDS = 5;

  private static final long REPEAT_SECONDS = 60;

  private final Optional<Duration> limit;
  private final Consumer<Terminal.Line> terminal;
  private final long startNanos = System.nanoTime();
  private @Nullable ServiceRegistration<?> registration;
  private String reported = "";
  private long reportedSeconds;

  /**
   * Starts the clock.
   *
   * @param limit the longest start, or empty for no limit
   * @param terminal prints a line without blocking
   */
  public StartupProgress(Optional<Duration> limit, Consumer<Terminal.Line> terminal) {
    this.limit = limit;
    this.terminal = terminal;
  }

  /** Marks the server as not ready. Call this before any bundle starts. */
  void publish(BundleContext context) {
    registration =
        context.registerService(Condition.class, Condition.INSTANCE, properties("the bundles"));
  }

  private static Dictionary<String, String> properties(String missing) {
    return FrameworkUtil.asDictionary(
        Map.of(Condition.CONDITION_ID, Lifecycle.STARTING, WAITING_FOR, missing));
  }

  /**
   * Records what is missing.
   *
   * @param status the exit status if the limit has passed
   * @throws NotReadyException if the limit has passed
   */
  void waitingFor(String missing, ExitStatus status) throws NotReadyException {
    if (limit.isPresent() && elapsed().compareTo(limit.get()) >= 0) {
      throw new NotReadyException(
          status, "not ready after " + limit.get().toSeconds() + " s: waiting for " + missing);
    }
    show(missing);
  }

  /** Returns a time, or what remains of the limit if that is less. */
  Duration shorten(Duration time) {
    return limit
        .map(all -> all.minus(elapsed()))
        .filter(rest -> rest.compareTo(time) < 0)
        .orElse(time);
  }

  private Duration elapsed() {
    return Duration.ofNanos(System.nanoTime() - startNanos);
  }

  /** Records what is missing, without enforcing the limit. */
  void show(String missing) {
    if (registration != null) {
      registration.setProperties(properties(missing));
    }
    long seconds = elapsed().toSeconds();
    long interval = missing.equals(reported) ? REPEAT_SECONDS : MIN_REPORT_SECONDS;
    if (seconds - reportedSeconds >= interval) {
      reported = missing;
      reportedSeconds = seconds;
      String text = "Still starting after " + seconds + " s: waiting for " + missing;
      report(new Terminal.Line(text, true));
    }
  }

  /** Logs and prints a line. */
  void report(Terminal.Line line) {
    LOG.info("{}", line.text());
    terminal.accept(line);
  }

  /** Records that the server is ready. */
  public void finish() {
    if (registration != null) {
      registration.unregister();
    }
  }
}
