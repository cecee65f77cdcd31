package io.stillpoint.plugins.lifecycle;

import io.stillpoint.plugins.BackendBundle;
import io.stillpoint.plugins.BackendBundles;
import io.stillpoint.plugins.StuckPlugin;
import io.stillpoint.plugins.probation.Probation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import org.osgi.framework.startlevel.BundleStartLevel;

/**
 * Starts the plugins that the launcher has only installed, each on its own thread. The framework
 * starts bundles one after another, so a plugin that hung there would keep the shell from starting.
 *
 * <p>A plugin starts after its instances are configured. Its components would otherwise be
 * constructed on Config Admin's only thread, and could block the instances of all backends.
 */
final class PluginStarter {
  private final Set<Bundle> waiting = ConcurrentHashMap.newKeySet();
  private final BackendBundles bundles;
  private final Runnable configureInstances;
  private final FrameworkOperations framework;
  private final BundleLifecycle lifecycle;
  private final ChangeRunner runner;
  private final Probation probation;
  private volatile boolean finished;

  PluginStarter(
      BackendBundles bundles,
      Runnable configureInstances,
      FrameworkOperations framework,
      BundleLifecycle lifecycle,
      ChangeRunner runner,
      Probation probation) {
    this.probation = probation;
    this.bundles = bundles;
    this.configureInstances = configureInstances;
    this.framework = framework;
    this.lifecycle = lifecycle;
    this.runner = runner;
    bundles.all().stream()
        .map(BackendBundle::bundle)
        .filter(PluginStarter::wasNeverStarted)
        .forEach(waiting::add);
    finished = waiting.isEmpty();
  }

  private static boolean wasNeverStarted(Bundle bundle) {
    return bundle.getState() != Bundle.UNINSTALLED
        && !bundle.adapt(BundleStartLevel.class).isPersistentlyStarted();
  }

  /**
   * Starts the plugins that have instances by now, and judges those that have started. The caller
   * must exclude bundle changes.
   */
  void poll() {
    startWaiting(bundle -> !bundles.instanceNames(bundle).isEmpty());
    // A version that was saved for this start has never run, and its probation has only begun.
    framework
        .backgroundStarts()
        .forEach((bundle, start) ->
            BackendBundle.declaredBy(bundle)
                .forEach(backend -> probation.failIf(backend, () -> findFault(bundle, start))));
  }

  /** Finds only faults that no database can cause. */
  private Optional<String> findFault(Bundle bundle, BundleCall start) {
    if (!start.hasEnded()) {
      return start.isOverdue() ? Optional.of("It hangs while starting.") : Optional.empty();
    }
    try {
      start.rethrow();
      return lifecycle.findDefect(bundle);
    } catch (BundleException e) {
      return Optional.of("It failed to start: " + FrameworkOperations.reason(e));
    }
  }

  /** Starts the remaining plugins, and waits for all that do not hang. Idempotent. */
  void finish() {
    if (finished) {
      return;
    }
    runner.whenIdle(() -> startWaiting(bundle -> true));
    try {
      for (BundleCall start : framework.backgroundStarts().values()) {
        start.await();
      }
    } catch (InterruptedException e) {
      throw ChangeRunner.interrupted();
    }
    finished = true;
  }

  private void startWaiting(Predicate<Bundle> isDue) {
    waiting.removeIf(bundle -> !wasNeverStarted(bundle));
    for (Bundle bundle : List.copyOf(waiting)) {
      if (isDue.test(bundle)) {
        configureInstances.run();
        waiting.remove(bundle);
        start(bundle);
      }
    }
  }

  /** Starts a bundle unless an operator has stopped it. The caller must exclude bundle changes. */
  void start(Bundle bundle) {
    if (lifecycle.shouldRun(bundle)) {
      framework.startInBackground(bundle);
    }
  }

  /** Returns the plugins whose start is overdue. Any thread may call this. */
  List<StuckPlugin> overdue() {
    return framework.backgroundStarts().entrySet().stream()
        .filter(start -> start.getValue().isOverdue())
        .map(Map.Entry::getKey)
        .map(bundle ->
            new StuckPlugin(
                "%s %s is still starting. %s"
                    .formatted(
                        bundle.getSymbolicName(),
                        bundle.getVersion(),
                        DeferredChanges.SAME_VERSION),
                false))
        .toList();
  }
}
