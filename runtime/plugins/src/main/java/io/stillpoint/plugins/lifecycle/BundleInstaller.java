package io.stillpoint.plugins.lifecycle;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.InstanceControl.Instance;
import io.stillpoint.plugins.BackendBundle;
import io.stillpoint.plugins.PluginActivity.Step;
import io.stillpoint.plugins.PluginChange;
import io.stillpoint.plugins.jar.PluginJar;
import io.stillpoint.plugins.jar.RejectedJarException;
import io.stillpoint.plugins.lifecycle.BundleLifecycle.Outcome;
import java.util.List;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;

/**
 * Applies a {@link BundlePlan} to the running framework, and reports the result. It knows nothing
 * of owners, and saves nothing for the next start.
 *
 * <p>Not thread safe; {@link ChangeRunner} serializes the changes.
 */
final class BundleInstaller {
  private final FrameworkOperations framework;
  private final BundleLifecycle lifecycle;
  private final JarCopies copies;
  private final PluginFolders folders;
  private final ChangeJournal journal;

  BundleInstaller(
      FrameworkOperations framework,
      BundleLifecycle lifecycle,
      JarCopies copies,
      PluginFolders folders,
      ChangeJournal journal) {
    this.framework = framework;
    this.lifecycle = lifecycle;
    this.copies = copies;
    this.folders = folders;
    this.journal = journal;
  }

  PluginChange apply(BundlePlan plan)
      throws RejectedJarException, BundleException, InterruptedException {
    if (plan instanceof BundlePlan.Install install) {
      return install(install.jar());
    } else if (plan instanceof BundlePlan.Replace replace) {
      return replace(replace);
    } else if (plan instanceof BundlePlan.Uninstall uninstall) {
      return uninstall(uninstall.bundle());
    } else if (plan instanceof BundlePlan.Keep keep) {
      copies.setRunning(keep.jar());
      return describe(keep.jar().symbolicName()).withNote("This server ran it already.");
    }
    return describe(((BundlePlan.LeaveAbsent) plan).bundle());
  }

  /** Reports a bundle that has not changed. */
  PluginChange describe(String symbolicName) {
    Bundle bundle = framework.find(symbolicName);
    return bundle == null
        ? PluginChange.withoutPause(symbolicName, "", "", "")
        : report(bundle, bundle.getVersion().toString())
            .withInstances(lifecycle.serving(bundle), List.of());
  }

  private PluginChange install(PluginJar jar)
      throws RejectedJarException, BundleException, InterruptedException {
    journal.step(Step.START);
    Bundle bundle = framework.install(jar.file(), jar.symbolicName());
    try {
      framework.start(bundle);
    } catch (BundleException e) {
      journal.step(Step.ROLL_BACK);
      framework.uninstall(bundle);
      journal.rolledBack();
      throw new RejectedJarException(
          "%s failed to start: %s It was uninstalled."
              .formatted(jar.title(), FrameworkOperations.reason(e)));
    }
    copies.setRunning(jar);
    journal.step(Step.WAIT);
    return awaitInstances(bundle, report(bundle, ""));
  }

  private PluginChange replace(BundlePlan.Replace plan)
      throws BundleException, InterruptedException {
    Bundle bundle = plan.bundle();
    PluginJar jar = plan.jar();
    String before = plan.old().version().toString();
    if (bundle.getState() != Bundle.ACTIVE) {
      // An inactive bundle has no calls to drain.
      framework.update(bundle, jar.file());
      copies.setRunning(jar);
      return report(bundle, before)
          .withNote(
              "The bundle remains stopped. To start it, run backend:start " + jar.backend() + ".");
    }
    BundleLifecycle.Result result =
        lifecycle.replace(bundle, jar.file(), plan.isReversible() ? plan.old().file() : null);
    if (result.outcome() instanceof Outcome.Failed failed) {
      copies.forget(jar.symbolicName());
      throw new AdminException(
          "%s does not work. %s It stays installed, because it may have upgraded the schema. Update to a corrected version."
              .formatted(jar.title(), failed.problem()));
    } else if (result.outcome() instanceof Outcome.RolledBack rolledBack) {
      throw new AdminException(
          "%s was rejected. %s %s is serving again."
              .formatted(jar.title(), rolledBack.problem(), before));
    } else if (result.outcome() instanceof Outcome.RollbackFailed failed) {
      throw new AdminException(
          "%s was rejected. %s %s is not serving after the rollback either: its tables return 503. %s"
              .formatted(jar.title(), failed.problem(), before, failed.rollbackProblem()));
    }
    copies.setRunning(jar);
    // The update may fix instances that were not serving. Requests have already resumed.
    return awaitInstances(
        bundle,
        result.toChange(jar.symbolicName(), jar.backend(), before, jar.version().toString()));
  }

  private PluginChange uninstall(Bundle bundle) throws InterruptedException {
    List<String> lost = lifecycle.instances(bundle, Instance::inMemory);
    List<String> kept = lifecycle.instances(bundle, instance -> !instance.inMemory());
    String name = bundle.getSymbolicName();
    String backend = backendOf(bundle).backend();
    String before = bundle.getVersion().toString();
    BundleLifecycle.Result result = lifecycle.stop(bundle, () -> framework.uninstall(bundle));
    if (result.outcome() instanceof Outcome.Failed failed) {
      throw new AdminException(
          name + " " + before + " could not be uninstalled: " + failed.problem());
    }
    copies.forget(name);
    return result
        .toChange(name, backend, before, "")
        .withNote(describeTables(lost, " were discarded."))
        .withNote(describeTables(kept, " return 503 until it is reinstalled."));
  }

  /** Waits for all instances of a started bundle, and adds their states to the report. */
  private PluginChange awaitInstances(Bundle bundle, PluginChange change)
      throws InterruptedException {
    String pid = backendOf(bundle).pid();
    // Also wait for configuration files that Config Admin has not picked up yet.
    List<String> instances =
        Stream.concat(
                lifecycle.instances(bundle, instance -> true).stream(),
                folders.configuredInstances(pid).stream())
            .distinct()
            .toList();
    List<String> notServing = lifecycle.awaitServing(bundle, instances);
    return change
        .withInstances(lifecycle.serving(bundle), notServing)
        .withNote(
            instances.isEmpty()
                ? "It has no instance yet. To add one, run instance:add, or create etc/"
                    + pid
                    + "-<label>.cfg (docs/operating/README.md)."
                : lifecycle.describeProblems(bundle, notServing));
  }

  private static String describeTables(List<String> instances, String consequence) {
    return instances.isEmpty() ? "" : "The tables on " + String.join(", ", instances) + consequence;
  }

  private static PluginChange report(Bundle bundle, String before) {
    return PluginChange.withoutPause(
        bundle.getSymbolicName(),
        backendOf(bundle).backend(),
        before,
        bundle.getVersion().toString());
  }

  private static BackendBundle backendOf(Bundle bundle) {
    return BackendBundle.declaredBy(bundle).get(0);
  }
}
