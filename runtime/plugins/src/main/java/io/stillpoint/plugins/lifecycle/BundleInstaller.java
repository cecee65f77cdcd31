package io.stillpoint.plugins.lifecycle;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.InstanceControl.Instance;
import io.stillpoint.plugins.BackendBundle;
import io.stillpoint.plugins.Consent;
import io.stillpoint.plugins.PluginActivity.Step;
import io.stillpoint.plugins.PluginChange;
import io.stillpoint.plugins.jar.JarVerifier;
import io.stillpoint.plugins.jar.PluginJar;
import io.stillpoint.plugins.jar.RejectedJarException;
import io.stillpoint.plugins.lifecycle.BundleLifecycle.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;

/**
 * Installs, updates and uninstalls backend bundles. An install or update checks its preconditions,
 * stages the jar in {@code deploy/}, changes the bundle, and then commits the staged jar for the
 * next server start.
 *
 * <p>Not thread safe; {@link PluginManager} serializes the changes.
 */
final class BundleInstaller {
  private final FrameworkOperations framework;
  private final BundleLifecycle lifecycle;
  private final RequirementChecker requirements;
  private final JarStore jars;
  private final ChangeJournal journal;
  private final Probation probation;

  BundleInstaller(
      FrameworkOperations framework,
      BundleLifecycle lifecycle,
      RequirementChecker requirements,
      JarStore jars,
      ChangeJournal journal,
      Probation probation) {
    this.probation = probation;
    this.journal = journal;
    this.framework = framework;
    this.lifecycle = lifecycle;
    this.requirements = requirements;
    this.jars = jars;
  }

  /** A bundle change. */
  @FunctionalInterface
  private interface Action {
    PluginChange run() throws RejectedJarException, BundleException, InterruptedException;
  }

  /** Installs and starts a new bundle. */
  PluginChange install(PluginJar jar)
      throws RejectedJarException, BundleException, InterruptedException {
    return applyAndPersist(
        jar,
        () -> {
          if (framework.find(jar.symbolicName()) != null) {
            throw alreadyInstalled(jar);
          }
          checkRequirements(jar);
        },
        () -> installAndStart(jar));
  }

  private PluginChange installAndStart(PluginJar jar)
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
          jar.title()
              + " failed to start: "
              + FrameworkOperations.reason(e)
              + " It was uninstalled.");
    }
    jars.setInstalled(bundle, jar);
    journal.step(Step.WAIT);
    return awaitInstances(bundle, change(jar, "", List.of(), ""));
  }

  /** Waits for all instances of a started bundle, and adds their states to the report. */
  private PluginChange awaitInstances(Bundle bundle, PluginChange change)
      throws InterruptedException {
    String pid = BackendBundle.declaredBy(bundle).get(0).pid();
    // Also wait for configuration files that Config Admin has not picked up yet.
    List<String> instances =
        Stream.concat(
                lifecycle.instances(bundle, instance -> true).stream(),
                jars.folders().configuredInstances(pid).stream())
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

  /**
   * Replaces the bundle that has the jar's symbolic name, and puts the new version on probation.
   *
   * @param expected the bundle that the jar must match, or null for any
   */
  PluginChange update(PluginJar jar, Consent consent, @Nullable Bundle expected)
      throws RejectedJarException, BundleException, InterruptedException {
    return applyAndPersist(
        jar,
        () -> requireUpdatable(jar, consent, expected),
        () -> {
          Bundle bundle = requireInstalled(jar);
          if (jar.schema() > schemaOf(bundle)) {
            // After a crash, the old version could not open the database.
            jars.save(jar);
          }
          return replace(jar, bundle);
        });
  }

  /** Returns to the version that the last update has replaced. */
  PluginChange rollBack(Bundle bundle, boolean discard)
      throws RejectedJarException, BundleException, InterruptedException, IOException {
    String name = bundle.getSymbolicName();
    Path previous = jars.folders().previous(name);
    if (Files.notExists(previous)) {
      throw new RejectedJarException("This server has no previous version of " + name + ".");
    }
    Path shipped = jars.folders().shipped(name);
    PluginChange change =
        shipped != null && BundleContent.haveSameEntries(shipped, previous)
            ? useShipped(name, discard)
            : use(jars.copyTrusted(previous), new Consent(discard, false));
    probation.end(name);
    return change;
  }

  /** Installs a jar, updates to it, or only saves it if the bundle has its content already. */
  PluginChange use(PluginJar jar, Consent consent)
      throws RejectedJarException, BundleException, InterruptedException {
    Bundle bundle = framework.find(jar.symbolicName());
    if (bundle == null) {
      return install(jar);
    } else if (!jars.isInstalled(bundle, jar)) {
      return update(jar, consent, null);
    }
    jars.setInstalled(bundle, jar);
    jars.save(jar);
    return unchanged(jar, bundle);
  }

  /**
   * Runs the distribution's version of a bundle, and deletes what overrides it in {@code deploy/}.
   */
  PluginChange useShipped(String symbolicName, boolean discard)
      throws RejectedJarException, BundleException, InterruptedException, IOException {
    Path shipped = jars.folders().shipped(symbolicName);
    if (shipped == null) {
      throw new RejectedJarException("This server's distribution has no " + symbolicName + ".");
    }
    PluginJar jar = jars.copy(shipped);
    Bundle bundle = framework.find(symbolicName);
    PluginChange change =
        deleteCopyIfUnused(
            jar,
            () -> {
              if (bundle == null) {
                return installAndStart(jar);
              } else if (jars.isInstalled(bundle, jar)) {
                jars.setInstalled(bundle, jar);
                return unchanged(jar, bundle);
              }
              requireConsent(bundle, jar, new Consent(discard, false));
              return replace(jar, bundle);
            });
    jars.deleteOverrides(symbolicName);
    return change;
  }

  private PluginChange unchanged(PluginJar jar, Bundle bundle) {
    return change(
        jar, jar.version().toString(), lifecycle.serving(bundle), "This server ran it already.");
  }

  /** Checks what an update from a bundle to a jar would cost. */
  void requireConsent(Bundle bundle, PluginJar jar, Consent consent) throws RejectedJarException {
    int running = schemaOf(bundle);
    if (jar.schema() < running) {
      throw new RejectedJarException(
          "%s knows only schema version %d, but the databases may have %d. A schema upgrade only rolls forward."
              .formatted(jar.title(), jar.schema(), running));
    } else if (jar.schema() > running && !consent.schemaUpgrade()) {
      throw new RejectedJarException(
          "%s raises the schema version from %d to %d, which cannot be rolled back. Back up its databases, and run backend:update with --upgrade-schema."
              .formatted(jar.title(), running, jar.schema()));
    }
    requireNoDataLoss(bundle, consent.discard(), "an update loses them permanently");
  }

  private static int schemaOf(Bundle bundle) {
    return BackendBundle.declaredBy(bundle).stream()
        .mapToInt(BackendBundle::schema)
        .findFirst()
        .orElse(0);
  }

  @FunctionalInterface
  private interface Precondition {
    void require() throws RejectedJarException;
  }

  private PluginChange applyAndPersist(PluginJar jar, Precondition condition, Action action)
      throws RejectedJarException, BundleException, InterruptedException {
    return deleteCopyIfUnused(
        jar,
        () -> {
          condition.require();
          journal.step(Step.STAGE);
          JarStore.Staged staged = jars.stage(jar);
          try {
            return persist(action.run(), jar, staged);
          } finally {
            jars.delete(staged.temporary());
          }
        });
  }

  /** Runs an action, and deletes the private copy of the jar if it fails. */
  private PluginChange deleteCopyIfUnused(PluginJar jar, Action action)
      throws RejectedJarException, BundleException, InterruptedException {
    PluginChange change = null;
    try {
      change = action.run();
      return change;
    } finally {
      if (change == null) {
        jars.delete(jar.file());
      }
    }
  }

  /**
   * Updates a bundle from its own, overwritten jar. A shipped jar is not copied to {@code deploy/},
   * where it would hide later upgrades of the distribution.
   */
  PluginChange updateInPlace(Bundle bundle, Consent consent)
      throws RejectedJarException, BundleException, InterruptedException, IOException {
    Path source = jars.sourceOf(bundle);
    if (!jars.isShipped(source)) {
      return update(jars.copyTrusted(source), consent, bundle);
    }
    PluginJar jar = jars.copy(source);
    return deleteCopyIfUnused(
        jar,
        () -> {
          requireUpdatable(jar, consent, bundle);
          try {
            return replace(jar, bundle);
          } catch (AdminException e) {
            throw new AdminException(
                e.getMessage() + " The next server start would still load " + source + ".");
          }
        });
  }

  /**
   * Installs or updates a bundle from a jar in {@code deploy/}.
   *
   * @return empty if the same content is already installed
   */
  Optional<PluginChange> deploy(Path file)
      throws RejectedJarException, BundleException, InterruptedException, IOException {
    jars.folders().deploy().requireSafePermissions(file);
    PluginJar jar = jars.copyTrusted(file);
    Bundle installed = framework.find(jar.symbolicName());
    if (installed == null) {
      return Optional.of(install(jar));
    }
    if (jars.isInstalled(installed, jar)) {
      // Keep the copy for a later rollback.
      jars.setInstalled(installed, jar);
      jars.deleteIfDuplicate(file, jar.symbolicName());
      return Optional.empty();
    }
    return Optional.of(update(jar, Consent.NONE, null));
  }

  /**
   * Handles the removal of a jar from {@code deploy/} as a restart would: reverts to the shipped
   * bundle, or uninstalls if there is none.
   *
   * @return empty if there was nothing to do
   */
  Optional<PluginChange> undeploy(String symbolicName)
      throws RejectedJarException, BundleException, InterruptedException, IOException {
    Bundle bundle = framework.find(symbolicName);
    if (bundle == null) {
      return Optional.empty();
    }
    Path shipped = jars.shipped(symbolicName);
    if (shipped == null) {
      return Optional.of(uninstall(bundle, false, false));
    }
    PluginJar jar = jars.copy(shipped);
    if (jars.isInstalled(bundle, jar)) {
      jars.delete(jar.file());
      return Optional.empty();
    }
    return Optional.of(
        deleteCopyIfUnused(
            jar,
            () -> {
              requireConsent(bundle, jar, Consent.NONE);
              return replace(jar, bundle);
            }));
  }

  /**
   * Writes the running version back to {@code deploy/}, after the operator deleted a rejected jar
   * that had overwritten it.
   *
   * @return empty if the bundle is no longer installed
   */
  Optional<PluginChange> restoreJar(String symbolicName) throws RejectedJarException, IOException {
    Bundle bundle = framework.find(symbolicName);
    if (bundle == null) {
      return Optional.empty();
    }
    PluginJar jar = jars.installedJar(bundle);
    jars.save(jar);
    return Optional.of(
        change(
            jar,
            jar.version().toString(),
            lifecycle.serving(bundle),
            "It is still running, and its jar was restored to deploy/."));
  }

  private void requireUpdatable(PluginJar jar, Consent consent, @Nullable Bundle expected)
      throws RejectedJarException {
    Bundle bundle = toUpdate(jar, expected);
    checkRequirements(jar);
    requireConsent(bundle, jar, consent);
  }

  static RejectedJarException alreadyInstalled(PluginJar jar) {
    return new RejectedJarException(
        "A bundle "
            + jar.symbolicName()
            + " is already installed; use backend:update to replace it.");
  }

  Bundle requireInstalled(PluginJar jar) throws RejectedJarException {
    Bundle bundle = framework.find(jar.symbolicName());
    if (bundle == null) {
      throw new RejectedJarException(
          "No bundle " + jar.symbolicName() + " is installed; use backend:install to install it.");
    }
    return bundle;
  }

  private Bundle toUpdate(PluginJar jar, @Nullable Bundle expected) throws RejectedJarException {
    Bundle bundle = requireInstalled(jar);
    if (expected != null && expected != bundle) {
      throw new RejectedJarException(
          "The jar file of "
              + expected.getSymbolicName()
              + " now contains a different bundle, "
              + jar.title()
              + ".");
    }
    if (jars.isInstalled(bundle, jar)) {
      throw new RejectedJarException(jar.title() + " is already installed with identical content.");
    }
    return bundle;
  }

  void checkRequirements(PluginJar jar) throws RejectedJarException {
    List<String> missing = requirements.missing(jar);
    if (!missing.isEmpty()) {
      throw new RejectedJarException(
          jar.title() + " cannot run in this server. " + String.join(" ", missing));
    }
    JarVerifier.verify(jar);
  }

  private void requireNoDataLoss(Bundle bundle, boolean discard, String loss)
      throws RejectedJarException {
    List<String> lost = lifecycle.instances(bundle, Instance::inMemory);
    if (!lost.isEmpty() && !discard) {
      throw new RejectedJarException(
          String.join(", ", lost)
              + " keeps its tables in memory: "
              + loss
              + ". Use --discard to proceed.");
    }
  }

  private PluginChange replace(PluginJar jar, Bundle bundle)
      throws RejectedJarException, BundleException, InterruptedException {
    String before = bundle.getVersion().toString();
    PluginJar old = jars.installedJar(bundle);
    boolean reversible = jar.schema() == old.schema();
    if (bundle.getState() != Bundle.ACTIVE) {
      // An inactive bundle has no calls to drain.
      framework.update(bundle, jar.file());
      jars.setReplaced(bundle, jar);
      return change(
          jar,
          before,
          List.of(),
          "The bundle remains stopped. To start it, run backend:start " + jar.backend() + ".");
    }
    BundleLifecycle.Result result =
        lifecycle.replace(bundle, jar.file(), reversible ? old.file() : null);
    if (result.outcome() instanceof Outcome.Failed failed) {
      jars.forget(bundle);
      throw new AdminException(
          jar.title()
              + " does not work. "
              + failed.problem()
              + " It stays installed, because it may have upgraded the schema. Update to a corrected version.");
    } else if (result.outcome() instanceof Outcome.RolledBack rolledBack) {
      throw new AdminException(
          "%s was rejected. %s %s is serving again."
              .formatted(jar.title(), rolledBack.problem(), before));
    } else if (result.outcome() instanceof Outcome.RollbackFailed failed) {
      throw new AdminException(
          "%s was rejected. %s %s is not serving after the rollback either: its tables return 503. %s"
              .formatted(jar.title(), failed.problem(), before, failed.rollbackProblem()));
    }
    jars.setReplaced(bundle, jar);
    if (reversible) {
      probation.begin(jar);
    } else {
      probation.end(jar.symbolicName());
    }
    // The update may fix instances that were not serving. Requests have already resumed.
    return awaitInstances(
        bundle,
        result.toChange(jar.symbolicName(), jar.backend(), before, jar.version().toString()));
  }

  /**
   * Drains and uninstalls a bundle.
   *
   * @param discard whether in-memory instances may lose their tables
   * @param allowHome whether the bundle may be the one that provides the home instance
   */
  PluginChange uninstall(Bundle bundle, boolean discard, boolean allowHome)
      throws RejectedJarException, BundleException, InterruptedException {
    requireNoDataLoss(bundle, discard, "uninstalling loses them permanently");
    List<String> lost = lifecycle.instances(bundle, Instance::inMemory);
    List<String> instances = lifecycle.instances(bundle, instance -> true);
    String name = bundle.getSymbolicName();
    List<String> home = lifecycle.instances(bundle, Instance::home);
    if (!allowHome && !home.isEmpty()) {
      throw new RejectedJarException(
          "'"
              + home.get(0)
              + "' is the home instance, which holds the metadata store. Without its bundle, "
              + "tables cannot be created, deleted or listed. The server also cannot start "
              + "until you copy the bundle to deploy/ or, for a shipped bundle, delete deploy/"
              + jars.folders().deploy().removalMarker(name).getFileName()
              + ". Use --yes to proceed.");
    }
    String backend = BackendBundle.declaredBy(bundle).get(0).backend();
    String before = bundle.getVersion().toString();
    BundleLifecycle.Result result = lifecycle.stop(bundle, () -> framework.uninstall(bundle));
    if (result.outcome() instanceof Outcome.Failed failed) {
      throw new AdminException(
          name + " " + before + " could not be uninstalled: " + failed.problem());
    }
    jars.forget(bundle);
    probation.end(name);
    PluginChange change =
        result
            .toChange(name, backend, before, "")
            .withNote(
                (describeTables(lost, " were discarded.")
                        + " "
                        + describeTables(
                            instances.stream()
                                .filter(instance -> !lost.contains(instance))
                                .toList(),
                            " return 503 until it is reinstalled."))
                    .strip());
    try {
      jars.persistUninstall(name);
      return change;
    } catch (IOException e) {
      return change.withNote(
          "deploy/ cannot be written ("
              + e.getMessage()
              + "), so a restart will reinstall the bundle.");
    }
  }

  /** Drains and stops a bundle. */
  void stop(Bundle bundle) throws InterruptedException {
    if (lifecycle.stop(bundle, () -> {}).outcome() instanceof Outcome.Failed failed) {
      throw new AdminException(bundle.getSymbolicName() + " failed to stop: " + failed.problem());
    }
  }

  void start(Bundle bundle) {
    journal.step(Step.START);
    try {
      framework.start(bundle);
    } catch (BundleException e) {
      throw FrameworkOperations.failure(bundle.getSymbolicName() + " failed to start", e);
    }
  }

  private static String describeTables(List<String> instances, String consequence) {
    return instances.isEmpty() ? "" : "The tables on " + String.join(", ", instances) + consequence;
  }

  private static PluginChange change(
      PluginJar jar, String before, List<String> serving, String note) {
    return new PluginChange(
        jar.symbolicName(),
        jar.backend(),
        before,
        jar.version().toString(),
        serving,
        List.of(),
        0,
        0,
        0,
        Duration.ZERO,
        note);
  }

  private PluginChange persist(PluginChange change, PluginJar jar, JarStore.Staged staged) {
    journal.step(Step.COMMIT);
    try {
      jars.commit(jar, staged);
      return change;
    } catch (IOException e) {
      return change.withNote(
          "The jar could not be saved in deploy/ ("
              + e.getMessage()
              + "), so a restart will undo this change.");
    }
  }
}
