package io.stillpoint.plugins.lifecycle;

import io.stillpoint.engine.admin.InstanceControl;
import io.stillpoint.engine.admin.InstanceControl.Instance;
import io.stillpoint.plugins.lifecycle.FrameworkOperations.Ending;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;

/**
 * Stops the versions of one bundle during one change. A version that may still have an embedded
 * database open counts as stuck, so that no other version opens that database. Not thread safe.
 */
final class BundleStopper {
  private final Bundle bundle;
  private final FrameworkOperations framework;
  private final InstanceControl engine;
  private final StuckBundles stuck;
  private final Set<String> instances;

  /** Also true if an instance does not run, and so does not say what it is. */
  private final boolean embedded;

  private Set<String> classes;

  /** Is slow, so call it before suspending requests. */
  BundleStopper(
      Bundle bundle,
      List<String> configured,
      FrameworkOperations framework,
      InstanceControl engine,
      StuckBundles stuck) {
    this.bundle = bundle;
    this.framework = framework;
    this.engine = engine;
    this.stuck = stuck;
    instances = new HashSet<>(configured);
    engine.instances(bundle.getBundleId()).forEach(each -> instances.add(each.name()));
    embedded = !allInstances(each -> each.shared() || (each.isServing() && each.inMemory()));
    classes = ThreadLeakDetector.uniqueClasses(bundle, framework.otherBundles(bundle));
  }

  /** Prepares to stop a new version, whose stop might wait for a thread that hangs in opening. */
  void rejectNewVersion() {
    classes = ThreadLeakDetector.uniqueClasses(bundle, framework.otherBundles(bundle));
    if (isOpening()) {
      threads().forEach(Thread::interrupt);
    }
  }

  /** Stops the present version, and returns the threads that still run its code. */
  List<Thread> stop() throws BundleException, InterruptedException {
    if (!embedded) {
      framework.stop(bundle);
      return threads();
    }
    boolean opening = isOpening();
    Ending ending;
    try {
      ending = framework.stop(bundle);
    } catch (BundleException e) {
      stuck.keepUntilRestart(bundle);
      throw e;
    }
    if (ending == Ending.INTERRUPTED) {
      throw stuck.add(
          bundle,
          "hung while stopping, and may have left its database open",
          StuckBundles.NEVER_RELEASED);
    } else if (opening && !ThreadLeakDetector.interruptUntilGone(this::threads)) {
      throw stuck.add(
          bundle, "has left a thread that may have its database open", StuckBundles.NEVER_RELEASED);
    }
    return threads();
  }

  private boolean isOpening() {
    return !allInstances(each -> each.isServing() || each.failed());
  }

  private boolean allInstances(Predicate<Instance> test) {
    return engine.instances(bundle.getBundleId()).stream()
        .filter(test)
        .map(Instance::name)
        .toList()
        .containsAll(instances);
  }

  private List<Thread> threads() {
    return ThreadLeakDetector.threadsRunning(classes);
  }
}
