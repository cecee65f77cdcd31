package io.stillpoint.plugins.lifecycle;

import io.stillpoint.engine.admin.Deployment;
import io.stillpoint.plugins.Consent;
import io.stillpoint.plugins.PluginChange;
import io.stillpoint.plugins.jar.Overrides;
import io.stillpoint.plugins.jar.PluginJar;
import io.stillpoint.plugins.jar.PluginState;
import io.stillpoint.plugins.jar.PluginStore;
import io.stillpoint.plugins.jar.RejectedJarException;
import io.stillpoint.plugins.jar.Source;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Changes a plugin on this server alone, without the metadata store. Each change pins its result,
 * which then overrides the plugin's owner until {@link #unpin}. A {@code bundle} parameter is a
 * symbolic name. Thread safe; methods fail with {@code AdminException}.
 */
public final class LocalPins {
  private final ChangeRunner runner;
  private final PluginSwitch plugins;
  private final PluginStore store;
  private final DeployedJars deployed;
  private final Overrides overrides;
  private final JarCopies copies;
  private final BundlePlanner planner;
  private final Deployment deployment;

  LocalPins(
      ChangeRunner runner,
      PluginSwitch plugins,
      PluginStore store,
      DeployedJars deployed,
      Overrides overrides,
      JarCopies copies,
      BundlePlanner planner,
      Deployment deployment) {
    this.runner = runner;
    this.plugins = plugins;
    this.store = store;
    this.deployed = deployed;
    this.overrides = overrides;
    this.copies = copies;
    this.planner = planner;
    this.deployment = deployment;
  }

  public PluginChange install(Path file) {
    return runner.change(
        "Install " + file.getFileName(),
        () -> {
          PluginJar jar = copies.storeTrusted(file);
          planner.requireNoOtherVersion(jar);
          return plugins.apply(planPin(jar.symbolicName(), store.add(jar), Consent.NONE));
        });
  }

  public PluginChange update(Path file, Consent consent) {
    return runner.change(
        "Update from " + file.getFileName(),
        () -> {
          PluginJar jar = copies.storeTrusted(file);
          planner.requireInstalled(jar);
          PluginSwitch.Plan plan = planPin(jar.symbolicName(), store.add(jar), consent);
          planner.requireUpgradeCanBegin(plan.bundle());
          return plugins.applyOnProbation(plan);
        });
  }

  public PluginChange rollBack(String bundle, Consent consent) {
    return runner.change(
        "Roll back " + bundle,
        () -> plugins.apply(planPin(bundle, requirePrevious(store.stateOf(bundle)), consent)));
  }

  public PluginChange returnToShipped(String bundle, Consent consent) {
    return runner.change(
        "Roll back " + bundle,
        () -> {
          overrides.requireShippedCanReplace(store.stateOf(bundle));
          return plugins.apply(planPin(bundle, Source.SHIPPED, consent));
        });
  }

  public PluginChange uninstall(String bundle, Consent consent) {
    return runner.change(
        "Uninstall " + bundle, () -> plugins.apply(planPin(bundle, Source.ABSENT, consent)));
  }

  /** Returns to the owner's version. The pin stays if that version is rolled back. */
  PluginChange unpin(String bundle, Consent consent) {
    return runner.change(
        "Unpin " + bundle,
        () -> {
          PluginState state = store.stateOf(bundle);
          if (state.pinned().isEmpty()) {
            throw new RejectedJarException(bundle + " is not pinned on this server.");
          } else if (state.isPinnedOverFailure()
              && !overrides.isSuperseded(bundle, state.declared())) {
            throw new RejectedJarException(
                "The version of %s behind the pin has failed on this server. First run backend:update with a corrected jar, without --local."
                    .formatted(bundle));
          }
          return plugins.apply(
              plugins.plan(deployed.owners(withSettledVersion(state).withoutPin()), consent));
        });
  }

  /**
   * Returns the state to which the end of a pin leads. The declared jar may be the broken one of a
   * halted rollout, so the version from before that rollout takes its place.
   */
  private PluginState withSettledVersion(PluginState state) {
    if (!(state.declared() instanceof Source.Stored)
        || state.failedUpdate().isPresent()
        || state.pinned().equals(Optional.of(state.declared()))) {
      return state;
    }
    return deployment
        .settledVersion(state.bundle())
        .map(DeclaredPlugins::sourceOf)
        .map(state::withDeclared)
        .orElse(state);
  }

  /** Returns the sentences that remind an operator of a pin. */
  public static String describe(String bundle) {
    return "%s is pinned on this server, and does not follow its owner. To end the pin, run backend:update %s --unpin."
        .formatted(bundle, bundle);
  }

  static Source requirePrevious(PluginState state) throws RejectedJarException {
    return state
        .previous()
        .orElseThrow(() ->
            new RejectedJarException(
                "This server has no previous version of " + state.bundle() + "."));
  }

  private PluginSwitch.Plan planPin(String bundle, Source source, Consent consent)
      throws RejectedJarException, IOException {
    return plugins.plan(deployed.owners(store.stateOf(bundle).withPin(source)), consent);
  }
}
