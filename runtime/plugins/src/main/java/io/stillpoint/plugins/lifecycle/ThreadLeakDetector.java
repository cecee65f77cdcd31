package io.stillpoint.plugins.lifecycle;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.support.concurrent.Wait;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.osgi.framework.Bundle;
import org.osgi.framework.wiring.BundleWiring;

/**
 * Finds threads that still run a stopped bundle's code and so prevent its classes from being
 * unloaded. Stack frames are matched by class name, so names that other bundles also contain are
 * ignored.
 */
final class ThreadLeakDetector {
  private static final long EXIT_TIMEOUT_MILLIS = 1_000;

  private static final Duration INTERRUPT_GRACE = Duration.ofSeconds(2);
  private static final Duration INTERRUPT_INTERVAL = Duration.ofMillis(100);

  private static final String SUFFIX = ".class";

  private ThreadLeakDetector() {}

  /**
   * Returns the class names that occur in a bundle and in none of the others. This is slow, so call
   * it before suspending requests.
   */
  static Set<String> uniqueClasses(Bundle bundle, List<Bundle> others) {
    Set<String> classes = new HashSet<>(files(bundle));
    others.forEach(other -> classes.removeAll(files(other)));
    return classes.stream()
        .map(file -> file.substring(0, file.length() - SUFFIX.length()).replace('/', '.'))
        .collect(Collectors.toSet());
  }

  private static Collection<String> files(Bundle bundle) {
    BundleWiring wiring = bundle.adapt(BundleWiring.class);
    return wiring == null
        ? List.of()
        : wiring.listResources(
            "/",
            "*" + SUFFIX,
            BundleWiring.LISTRESOURCES_LOCAL | BundleWiring.LISTRESOURCES_RECURSE);
  }

  /** Returns the threads that have one of the classes on their stack. */
  static List<Thread> threadsRunning(Set<String> classes) {
    return Thread.getAllStackTraces().entrySet().stream()
        .filter(thread ->
            Arrays.stream(thread.getValue())
                .anyMatch(frame -> classes.contains(frame.getClassName())))
        .map(Map.Entry::getKey)
        .toList();
  }

  /**
   * Waits briefly for the threads to exit. Returns a warning about the survivors, or an empty
   * string.
   */
  static String describeLeaks(List<Thread> threads) throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(EXIT_TIMEOUT_MILLIS);
    for (Thread thread : threads) {
      thread.join(Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime())));
    }
    String leaked =
        threads.stream()
            .filter(Thread::isAlive)
            .map(thread -> "'" + thread.getName() + "'")
            .collect(Collectors.joining(", "));
    return leaked.isEmpty()
        ? ""
        : "The old bundle has left the thread "
            + leaked
            + " running: its classes stay in memory until the thread exits.";
  }

  /**
   * Interrupts threads for a short while, and returns whether none is left. Once is not enough: a
   * bundle may hang again for each of its instances.
   */
  static boolean interruptUntilGone(Supplier<List<Thread>> threads) {
    return Wait.until(
        Deadline.after(INTERRUPT_GRACE),
        INTERRUPT_INTERVAL,
        () -> {
          List<Thread> left = threads.get();
          left.forEach(Thread::interrupt);
          return left.isEmpty();
        });
  }
}
