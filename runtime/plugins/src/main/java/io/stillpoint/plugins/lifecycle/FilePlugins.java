package io.stillpoint.plugins.lifecycle;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.plugins.BackendBundle;
import io.stillpoint.plugins.Consent;
import io.stillpoint.plugins.PluginChange;
import io.stillpoint.plugins.PluginOwner;
import io.stillpoint.plugins.jar.JarVerifier;
import io.stillpoint.plugins.jar.Overrides;
import io.stillpoint.plugins.jar.PluginOwners;
import io.stillpoint.plugins.jar.PluginStore;
import io.stillpoint.plugins.jar.RejectedJarException;
import io.stillpoint.server.audit.Actor;
import io.stillpoint.server.audit.AuditEvent;
import io.stillpoint.support.concurrent.Failures;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;

/**
 * Runs the jars that an operator has put in {@code deploy/} or in the distribution. Thread safe.
 */
final class FilePlugins implements DeployWatcher.Deployer {
  private final ChangeRunner runner;
  private final PluginSwitch plugins;
  private final PluginStore store;
  private final DeployedJars deployed;
  private final Overrides overrides;
  private final JarCopies copies;
  private final BundlePlanner planner;
  private final FrameworkOperations framework;

  FilePlugins(
      ChangeRunner runner,
      PluginSwitch plugins,
      PluginStore store,
      DeployedJars deployed,
      Overrides overrides,
      JarCopies copies,
      BundlePlanner planner,
      FrameworkOperations framework) {
    this.runner = runner;
    this.plugins = plugins;
    this.store = store;
    this.deployed = deployed;
    this.overrides = overrides;
    this.copies = copies;
    this.planner = planner;
    this.framework = framework;
  }

  @Override
  public void follow(Optional<String> bundle, List<Path> files) {
    String event =
        files.isEmpty()
            ? "the jar of " + bundle.orElse("no bundle") + " was removed from deploy/"
            : "deploy/" + files.getLast().getFileName() + " was added";
    try {
      runner
          .run("Deploy: " + event, () -> change(bundle, files), change -> change)
          .ifPresent(change ->
              audit(
                  event,
                  AuditEvent.Result.DONE,
                  (change.headline() + " " + change.note()).strip()));
    } catch (AdminException e) {
      audit(event, AuditEvent.Result.FAILED, Failures.message(e));
      throw new AdminException(
          e.getMessage()
              + (files.isEmpty()
                  ? " The bundle keeps running until the server stops."
                  : " Correct deploy/ before the next server start."));
    }
  }

  private Optional<PluginChange> change(Optional<String> bundle, List<Path> files)
      throws RejectedJarException, BundleException, InterruptedException, IOException {
    List<Path> checkedAtStart = files;
    if (bundle.isPresent() && !isPartOfServer(bundle.get())) {
      PluginOwners owners = overrides.owners(store.stateOf(bundle.get()), files);
      owners.requireOneOwner();
      checkedAtStart = owners.files();
      if (owners.effective() != PluginOwner.PIN) {
        PluginSwitch.Plan plan = plugins.plan(owners, Consent.NONE);
        PluginChange change = plugins.applyOnProbation(plan);
        return plan.changesBundle() ? Optional.of(change) : Optional.empty();
      }
    }
    // These files do not run now, but a bad one would prevent the next start.
    for (Path file : checkedAtStart) {
      JarVerifier.verify(copies.copyDeployed(file));
    }
    return Optional.empty();
  }

  private boolean isPartOfServer(String symbolicName) {
    Bundle bundle = framework.find(symbolicName);
    return bundle != null && BackendBundle.declaredBy(bundle).isEmpty();
  }

  /**
   * Runs a shipped jar that was overwritten, or a change of {@code deploy/} that needs consent. If
   * the running version waits to upgrade a schema, the consent applies only to that.
   */
  PluginChange reload(String bundle, Consent consent) {
    return runner.change(
        "Update " + bundle,
        () -> {
          Optional<PluginChange> confirmed =
              consent.schemaUpgrade() ? plugins.confirmUpgrades(bundle) : Optional.empty();
          if (confirmed.isPresent()) {
            return confirmed.get();
          }
          PluginOwners owners = deployed.owners(store.stateOf(bundle));
          if (owners.effective() == PluginOwner.PIN) {
            throw new RejectedJarException(LocalPins.describe(bundle));
          }
          PluginSwitch.Plan plan = plugins.plan(owners, consent);
          if (plan.bundle() instanceof BundlePlan.Keep keep) {
            throw new RejectedJarException(
                keep.jar().title()
                    + " is already installed with identical content."
                    + (consent.schemaUpgrade()
                        ? " No database waits for a confirmation; see backend:list."
                        : ""));
          }
          planner.requireUpgradeCanBegin(plan.bundle());
          try {
            return plugins.applyOnProbation(plan);
          } catch (AdminException e) {
            throw new AdminException(
                e.getMessage() + " The next server start would still load the new jar.");
          }
        });
  }

  private static void audit(String event, AuditEvent.Result result, String detail) {
    new AuditEvent(Actor.FILE, "deploy", event, result).with("detail", detail).record();
  }
}
