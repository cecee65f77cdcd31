package io.stillpoint.engine.plugin;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.admin.PluginChange;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.InstanceState;
import io.stillpoint.engine.backend.RequestSuspension;
import io.stillpoint.engine.backend.RequestSuspensions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a bundle out of service, or from one jar to another, between two calls of its instances
 * (RT-3): calls are kept back, those under way end, the bundle is stopped, changed and started, and
 * when the instances that served serve again the calls go on. Of two embedded instances on one file
 * the second opens it when the first has closed it: that is the backend's own lock, and here the
 * bundle has stopped before its successor starts.
 */
final class BundleSwitch {
  /** How long calls under way may take to end. */
  static final Duration DRAIN = Duration.ofSeconds(5);

  /** How long an instance may take to serve again. */
  static final Duration SERVING = Duration.ofSeconds(10);

  private static final Logger LOG = LoggerFactory.getLogger(BundleSwitch.class);

  private final Framework framework;
  private final BackendDirectory directory;

  BundleSwitch(Framework framework, BackendDirectory directory) {
    this.framework = framework;
    this.directory = directory;
  }

  /**
   * What happened.
   *
   * @param serving the instances that served before, and where all went well do so again
   * @param problem why the new jar was not taken, in whole sentences; empty if it was
   * @param lost why the old one does not serve again either; empty if it does
   * @param threads those that ran the old bundle's code when it had stopped
   */
  record Switched(
      List<String> serving,
      int underWay,
      int left,
      int held,
      Duration pause,
      String problem,
      String lost,
      List<Thread> threads) {
    /** What became of the bundle; waits shortly for threads of the old one. */
    PluginChange change(String bundle, String backend, String before, String after)
        throws InterruptedException {
      return new PluginChange(
          bundle,
          backend,
          before,
          after,
          after.isEmpty() ? List.of() : serving,
          underWay,
          left,
          held,
          pause,
          LeftThreads.note(threads));
    }
  }

  /** What is done with a bundle while it is stopped. */
  @FunctionalInterface
  interface Change {
    void apply() throws BundleException;
  }

  /** The instances of a bundle, whether or not they serve. */
  List<String> instances(Bundle bundle) {
    return directory.instances().stream()
        .filter(one -> one.properties().bundleId() == bundle.getBundleId())
        .map(InstanceState::name)
        .toList();
  }

  /** The instances of a bundle that serve. */
  List<String> serving(Bundle bundle) {
    return directory.instances().stream()
        .filter(one -> one.isServing() && one.properties().bundleId() == bundle.getBundleId())
        .map(InstanceState::name)
        .toList();
  }

  /** The instances of a bundle that keep their tables in memory, in quarantine too. */
  List<String> inMemory(Bundle bundle) {
    return directory.instances().stream()
        .filter(one -> !one.rejected() && one.properties().bundleId() == bundle.getBundleId())
        .filter(one -> !one.properties().durable())
        .map(InstanceState::name)
        .toList();
  }

  /**
   * Replaces a bundle that runs.
   *
   * @param old the jar that it runs from, for the way back
   */
  Switched replace(Bundle bundle, Path fresh, Path old) throws InterruptedException {
    try (Held held = new Held(bundle)) {
      held.drain();
      String problem =
          restarted(bundle, held, () -> framework.update(bundle, fresh), "The new bundle");
      String lost = "";
      if (Framework.isStuck(bundle)) {
        lost = "It cannot be put back while its code blocks.";
      } else if (!problem.isEmpty()) {
        LOG.warn("{} is put back: {}", bundle.getSymbolicName(), problem);
        held.classes = LeftThreads.classes(bundle, framework.others(bundle));
        lost = restarted(bundle, held, () -> framework.update(bundle, old), "The old bundle");
      }
      return held.switched(problem, lost);
    }
  }

  /**
   * Stops a bundle.
   *
   * @param then what is done with it when it has stopped
   */
  Switched stop(Bundle bundle, Change then) throws InterruptedException {
    try (Held held = new Held(bundle)) {
      held.drain();
      String problem = "";
      try {
        stop(bundle, held);
        then.apply();
      } catch (BundleException e) {
        problem = Framework.reason(e);
      }
      return held.switched(problem, "");
    }
  }

  private String restarted(Bundle bundle, Held held, Change change, String what)
      throws InterruptedException {
    try {
      stop(bundle, held);
      change.apply();
      framework.start(bundle);
    } catch (BundleException e) {
      return what + " does not start: " + Framework.reason(e);
    }
    return awaitServing(bundle, held.instances, SERVING);
  }

  private void stop(Bundle bundle, Held held) throws BundleException {
    framework.stop(bundle);
    held.threads.addAll(LeftThreads.of(held.classes));
  }

  /**
   * Waits until instances of a bundle serve.
   *
   * @return empty if all do, else which does not and why
   */
  String awaitServing(Bundle bundle, List<String> instances, Duration most)
      throws InterruptedException {
    Deadline deadline = Deadline.after(most);
    Semaphore changes = new Semaphore(0);
    Consumer<String> listener = instance -> changes.release();
    directory.services().addListener(listener);
    try {
      while (!serving(bundle).containsAll(instances)) {
        if (!changes.tryAcquire(Math.max(0, deadline.remainingNanos()), TimeUnit.NANOSECONDS)) {
          return notServing(bundle, instances, most);
        }
        changes.drainPermits();
      }
      return "";
    } finally {
      directory.services().removeListener(listener);
    }
  }

  private String notServing(Bundle bundle, List<String> instances, Duration most) {
    List<String> serving = serving(bundle);
    List<String> sentences = new ArrayList<>();
    for (String instance : instances) {
      if (!serving.contains(instance)) {
        String why =
            directory.instances().stream()
                .filter(one -> one.name().equals(instance) && !one.problem().isEmpty())
                .map(InstanceState::problem)
                .findFirst()
                .orElse("It has registered no services; the server's log says why.");
        sentences.add("'" + instance + "' did not serve within " + most.toSeconds() + " s: " + why);
      }
    }
    return String.join(" ", sentences);
  }

  /** The calls of some instances, kept back. */
  private final class Held implements AutoCloseable {
    private final List<String> instances;
    private final long began;
    private final List<RequestSuspension> holds = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private Set<String> classes;
    private int underWay;
    private int left;

    Held(Bundle bundle) {
      instances = serving(bundle);
      classes = LeftThreads.classes(bundle, framework.others(bundle));
      began = System.nanoTime();
      try {
        for (String instance : instances) {
          holds.add(directory.suspensions().suspend(instance, RequestSuspensions.DEFAULT_TIMEOUT));
          underWay += directory.bulkhead(instance).inFlight();
        }
      } catch (RuntimeException e) {
        close();
        throw e;
      }
    }

    void drain() throws InterruptedException {
      Deadline deadline = Deadline.after(DRAIN);
      for (String instance : instances) {
        int late = directory.suspensions().drain(instance, deadline);
        if (late > 0) {
          LOG.warn(
              "{} calls for the backend instance '{}' have not ended within {} s; its bundle is"
                  + " stopped all the same.",
              late,
              instance,
              DRAIN.toSeconds());
          left += late;
        }
      }
    }

    Switched switched(String problem, String lost) {
      int held = holds.stream().mapToInt(RequestSuspension::totalParked).sum();
      Duration pause =
          holds.isEmpty() ? Duration.ZERO : Duration.ofNanos(System.nanoTime() - began);
      return new Switched(instances, underWay, left, held, pause, problem, lost, threads);
    }

    @Override
    public void close() {
      holds.forEach(RequestSuspension::close);
    }
  }
}
