package io.stillpoint.plugins.lifecycle;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.DetachedTask;
import io.stillpoint.engine.admin.InstanceChecks;
import io.stillpoint.engine.admin.InstanceControl;
import io.stillpoint.plugins.BackendBundle;
import io.stillpoint.plugins.BackendBundle.ConfiguredInstance;
import io.stillpoint.plugins.BackendBundles;
import io.stillpoint.plugins.Consent;
import io.stillpoint.plugins.PluginActivity;
import io.stillpoint.plugins.PluginChange;
import io.stillpoint.plugins.PluginSummary;
import io.stillpoint.plugins.Plugins;
import io.stillpoint.plugins.RejectedFile;
import io.stillpoint.plugins.TrustMode;
import io.stillpoint.plugins.jar.JarSigners;
import io.stillpoint.plugins.jar.PluginJar;
import io.stillpoint.plugins.jar.RejectedJarException;
import io.stillpoint.plugins.jar.TrustPolicy;
import io.stillpoint.server.audit.Actor;
import io.stillpoint.server.audit.AuditEvent;
import io.stillpoint.server.audit.AuditEvent.Result;
import io.stillpoint.support.concurrent.Failures;
import io.stillpoint.support.concurrent.Threads;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@link Plugins} and polls {@code deploy/}. One lock serializes the bundle changes from
 * both sources.
 */
@Component(
    service = {Plugins.class, PluginManager.class},
    immediate = true)
public final class PluginManager implements Plugins {
  private static final Logger LOG = LoggerFactory.getLogger(PluginManager.class);

  /** Allows two polls and an install within one second (RT-2). */
  private static final long POLL_INTERVAL_MILLIS = 200;

  /** A command may have to wait for the first poll after a start, which reads every jar in full. */
  private static final long LOCK_TIMEOUT_SECONDS = 60;

  private final InstanceControl engine;
  private final BackendBundles bundles;
  private final JarStore jars;
  private final BundleInstaller installer;
  private final ChangeJournal journal = new ChangeJournal();
  private final InstalledSigners signers;
  private final Probation probation;
  private final BundleLifecycle lifecycle;
  private final DeclaredPlugins declared;
  private final ReentrantLock changeLock = new ReentrantLock();
  private final DeployWatcher watcher;
  private final ScheduledExecutorService poller = Threads.scheduler("stillpoint-deploy", 1);

  @Activate
  public PluginManager(
      BundleContext context,
      @Reference InstanceControl engine,
      @Reference InstanceChecks checks,
      @Reference BackendBundles bundles) {
    this.engine = engine;
    this.bundles = bundles;
    jars = new JarStore(PluginFolders.of(context));
    probation = new Probation(jars.folders().previousVersions());
    FrameworkOperations framework = new FrameworkOperations(context);
    lifecycle = new BundleLifecycle(framework, engine, checks, bundles, journal);
    installer =
        new BundleInstaller(
            framework, lifecycle, new RequirementChecker(context), jars, journal, probation);
    declared = new DeclaredPlugins(this, framework, installer, jars, probation);
    signers = new InstalledSigners(jars.folders(), journal);
    try {
      jars.deleteStaleCopies();
    } catch (IOException e) {
      LOG.warn("Old copies of jars cannot be deleted: {}", e.getMessage());
    }
    watcher = new DeployWatcher(jars.folders().deploy(), new FolderDeployer(framework));
    ScheduledFuture<?> unused =
        poller.scheduleWithFixedDelay(
            this::poll, POLL_INTERVAL_MILLIS, POLL_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Applies changes in {@code deploy/}. Skips the poll while a command is changing a bundle. */
  private void poll() {
    if (!changeLock.tryLock()) {
      return;
    }
    try {
      probation
          .bundles()
          .forEach(
              name ->
                  bundles
                      .find(name)
                      .map(BackendBundle::bundle)
                      .ifPresent(this::rollBackIfQuarantined));
      watcher.poll();
    } catch (IOException | RuntimeException e) {
      // An uncaught exception would silently cancel the schedule.
      LOG.error("Cannot scan deploy/", e);
    } finally {
      changeLock.unlock();
    }
  }

  private void rollBackIfQuarantined(Bundle bundle) {
    String cause = lifecycle.quarantineCause(bundle).orElse(null);
    if (cause == null) {
      return;
    }
    String name = bundle.getSymbolicName();
    LOG.warn("Rolling back {} soon after its update: {}", name, cause);
    probation.fail(name, cause);
    try {
      runExclusively("Roll back " + name, () -> installer.rollBack(bundle, false).withNote(cause));
      // An operator who reacts to the same fault must not bring the bad version back.
      jars.delete(jars.folders().previous(name));
      new AuditEvent(Actor.SERVER, "backend:rollback", name, Result.DONE)
          .with("detail", cause)
          .record();
    } catch (AdminException e) {
      LOG.warn("Cannot roll back {}: {}", name, e.getMessage());
      new AuditEvent(Actor.SERVER, "backend:rollback", name, Result.FAILED)
          .with("detail", Failures.message(e))
          .record();
    }
  }

  /** Returns the part that applies the deployment's declarations. */
  public DeclaredPlugins declared() {
    return declared;
  }

  /** Applies and audits the changes that the watcher detects. */
  private final class FolderDeployer implements DeployWatcher.Deployer {
    private final FrameworkOperations framework;

    FolderDeployer(FrameworkOperations framework) {
      this.framework = framework;
    }

    @Override
    public Optional<String> onAdded(Path jar) {
      return apply(
          "deploy/" + jar.getFileName() + " was added",
          () -> installer.deploy(jar),
          " Remove the jar from deploy/: the next server start would load it or fail.");
    }

    @Override
    public Optional<String> onRejectedRemoved(String symbolicName) {
      return apply(
          "the rejected jar of " + symbolicName + " was removed from deploy/",
          () -> installer.restoreJar(symbolicName),
          " The bundle keeps running until the server stops.");
    }

    @Override
    public Optional<String> onRemoved(String symbolicName) {
      return apply(
          "the jar of " + symbolicName + " was removed from deploy/",
          () -> installer.undeploy(symbolicName),
          " The bundle keeps running until the server stops.");
    }

    private Optional<String> apply(
        String description, Action<Optional<PluginChange>> action, String consequence) {
      try {
        runPossibleChange("Deploy: " + description, action)
            .ifPresent(change -> audit(description, Result.DONE, describe(change)));
        return Optional.empty();
      } catch (AdminException e) {
        audit(description, Result.FAILED, Failures.message(e));
        return Optional.of(e.getMessage() + consequence);
      }
    }

    private static String describe(PluginChange change) {
      String versions = " '" + change.before() + "' to '" + change.after() + "' ";
      return (change.bundle() + versions + change.note()).strip();
    }

    private static void audit(String description, Result result, String detail) {
      new AuditEvent(Actor.FILE, "deploy", description, result).with("detail", detail).record();
    }

    @Override
    public boolean isInstalled(String symbolicName) {
      return framework.find(symbolicName) != null;
    }
  }

  @Override
  public List<RejectedFile> rejectedFiles() {
    return watcher.rejectedFiles();
  }

  @Deactivate
  public void close() {
    poller.shutdownNow();
  }

  @FunctionalInterface
  interface Action<T> {
    T run() throws RejectedJarException, BundleException, InterruptedException, IOException;
  }

  @FunctionalInterface
  private interface VoidAction {
    void run() throws InterruptedException;
  }

  private void acquireLock() {
    try {
      if (changeLock.tryLock(LOCK_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        return;
      }
    } catch (InterruptedException e) {
      throw interrupted();
    }
    throw new AdminException(
        "Another bundle change is in progress. Nothing was changed; retry when it has finished.");
  }

  private static AdminException interrupted() {
    Thread.currentThread().interrupt();
    return new AdminException("Interrupted: the server is being stopped.");
  }

  /**
   * Runs an action under the lock, on a thread that a closing shell cannot interrupt. A
   * half-finished change would leave instances stopped.
   *
   * @param changeOf finds in the action's result what the journal should report, if anything
   */
  private <T> T runExclusively(
      String title, Action<T> action, Function<T, Optional<PluginChange>> changeOf) {
    acquireLock();
    try {
      journal.begin(title);
      T result = DetachedTask.run("stillpoint-bundles", () -> runTranslatingErrors(action));
      journal.succeed(changeOf.apply(result).orElse(null));
      return result;
    } catch (RuntimeException e) {
      journal.fail(e instanceof AdminException ? Failures.message(e) : "See log/stillpoint.log.");
      throw e;
    } finally {
      changeLock.unlock();
    }
  }

  private PluginChange runExclusively(String title, Action<PluginChange> action) {
    return runExclusively(title, action, Optional::of);
  }

  /** Runs an action that returns its change, or empty if it has made none. */
  Optional<PluginChange> runPossibleChange(String title, Action<Optional<PluginChange>> action) {
    return runExclusively(title, action, Function.identity());
  }

  /** Runs an action that installs, updates or removes nothing. */
  <T> T runWithoutChange(String title, Action<T> action) {
    return runExclusively(title, action, result -> Optional.empty());
  }

  /** Like {@link #runWithoutChange}, without a result. */
  private void runVoid(String title, VoidAction action) {
    runPossibleChange(
        title,
        () -> {
          action.run();
          return Optional.empty();
        });
  }

  private static <T> T runTranslatingErrors(Action<T> action) {
    try {
      return action.run();
    } catch (RejectedJarException e) {
      throw new AdminException(e.getMessage() + " Nothing was changed.");
    } catch (BundleException e) {
      throw FrameworkOperations.failure("The OSGi framework rejected the change", e);
    } catch (IOException e) {
      throw new AdminException("deploy/ cannot be read or written: " + e.getMessage());
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  @Override
  public PluginChange install(Path jar) {
    return runExclusively(
        "Install " + jar.getFileName(), () -> installer.install(jars.copyTrusted(jar)));
  }

  @Override
  public PluginChange uninstall(String backend, boolean discard, boolean allowHome) {
    return runExclusively(
        "Uninstall " + backend,
        () -> installer.uninstall(find(backend).bundle(), discard, allowHome));
  }

  @Override
  public void stop(String backend) {
    runVoid("Stop " + backend, () -> installer.stop(find(backend).bundle()));
  }

  @Override
  public List<String> start(String backend) {
    BackendBundle started =
        runWithoutChange(
            "Start " + backend,
            () -> {
              BackendBundle found = find(backend);
              installer.start(found.bundle());
              return found;
            });
    List<String> names =
        bundles.configured(started).stream().map(ConfiguredInstance::instance).toList();
    try {
      return engine.awaitServing(
          started.bundle().getBundleId(), names, BundleLifecycle.START_TIMEOUT);
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  @Override
  public PluginChange rollBack(String backend, boolean discard) {
    return runExclusively(
        "Roll back " + backend, () -> installer.rollBack(find(backend).bundle(), discard));
  }

  @Override
  public PluginChange update(Path jar, boolean discard) {
    return updateWith(jar, new Consent(discard, false));
  }

  /** Like {@link #update(Path, boolean)}, but may also upgrade the schema. */
  public PluginChange updateWith(Path jar, Consent consent) {
    return runExclusively(
        "Update from " + jar.getFileName(),
        () -> installer.update(jars.copyTrusted(jar), consent, null));
  }

  @Override
  public PluginChange updateInPlace(String backend, boolean discard, boolean upgradeSchema) {
    return runExclusively(
        "Update " + backend,
        () -> installer.updateInPlace(find(backend).bundle(), new Consent(discard, upgradeSchema)));
  }

  @Override
  public PluginSummary inspect(Path file) {
    return runWithoutChange(
        "Check " + file.getFileName(), () -> inspectCopy(jars.copyTrusted(file)));
  }

  private PluginSummary inspectCopy(PluginJar jar) throws RejectedJarException, IOException {
    try {
      installer.checkRequirements(jar);
      return new PluginSummary(
          jar.backend(),
          jar.symbolicName(),
          jar.version().toString(),
          jar.schema(),
          Optional.empty(),
          Optional.of(JarSigners.of(jar.file())));
    } finally {
      jars.delete(jar.file());
    }
  }

  @Override
  public List<PluginSummary> installed() {
    return bundles.all().stream()
        .map(
            each ->
                new PluginSummary(
                    each.backend(),
                    each.bundle().getSymbolicName(),
                    each.bundle().getVersion().toString(),
                    each.schema(),
                    Optional.of(each.state()),
                    signers.of(each.bundle())))
        .toList();
  }

  @Override
  public List<PluginActivity> activity() {
    return journal.list();
  }

  @Override
  public TrustMode trust() {
    try {
      return TrustPolicy.read(jars.folders().etc()).mode();
    } catch (RejectedJarException e) {
      return TrustMode.INVALID;
    }
  }

  /** Returns an installed backend, or throws {@link AdminException}. */
  public BackendBundle find(String backend) {
    return bundles
        .find(backend)
        .orElseThrow(
            () ->
                new AdminException(
                    "No backend '" + backend + "' is installed. Nothing was changed."));
  }
}
