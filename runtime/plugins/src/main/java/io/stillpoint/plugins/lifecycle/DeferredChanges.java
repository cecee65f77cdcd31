package io.stillpoint.plugins.lifecycle;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.plugins.StuckPlugin;
import io.stillpoint.plugins.jar.PluginJar;
import io.stillpoint.plugins.jar.PluginState;
import io.stillpoint.plugins.jar.PluginStore;
import io.stillpoint.plugins.jar.RejectedJarException;
import io.stillpoint.plugins.lifecycle.StuckBundles.Stuck;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.osgi.framework.Bundle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds what the next start would load in place of each stuck bundle, from the same saved state as
 * the launcher. If a bundle was only slow and lets go, it loads that version at once.
 */
final class DeferredChanges {
  static final String SAME_VERSION =
      "A restart would load the same version. To choose another, run backend:update or backend:rollback with --local.";

  private static final Logger LOG = LoggerFactory.getLogger(DeferredChanges.class);

  /** All that a forecast depends on. Making one reads a whole jar. */
  private record Inputs(PluginState state, List<DeployedJars.Jar> files) {}

  private record Forecast(Inputs inputs, StuckPlugin result) {}

  private final Map<Stuck, Forecast> forecasts = new ConcurrentHashMap<>();
  private final StuckBundles stuck;
  private final ChangeRunner runner;
  private final PluginSwitch plugins;
  private final PluginStore store;
  private final DeployedJars deployed;
  private final BundleInstaller installer;
  private final PluginStarter starter;

  DeferredChanges(
      StuckBundles stuck,
      ChangeRunner runner,
      PluginSwitch plugins,
      PluginStore store,
      DeployedJars deployed,
      BundleInstaller installer,
      PluginStarter starter) {
    this.stuck = stuck;
    this.runner = runner;
    this.plugins = plugins;
    this.store = store;
    this.deployed = deployed;
    this.installer = installer;
    this.starter = starter;
  }

  /** Returns the findings of the last poll. Any thread may call this. */
  List<StuckPlugin> list() {
    return forecasts.values().stream().map(Forecast::result).toList();
  }

  /** The caller must exclude concurrent polls and bundle changes. */
  void poll() {
    for (Stuck each : stuck.all()) {
      Inputs inputs = new Inputs(store.stateOf(each.bundle().getSymbolicName()), deployed.scan());
      Forecast last = forecasts.get(each);
      if (each.released().getAsBoolean()) {
        complete(each.bundle());
      } else if (last == null || !last.inputs().equals(inputs)) {
        forecasts.put(each, new Forecast(inputs, forecast(each)));
      }
    }
    forecasts.keySet().retainAll(stuck.all());
  }

  private StuckPlugin forecast(Stuck subject) {
    String reason = subject.reason() + " ";
    try {
      Optional<PluginJar> next = savedJar(subject.bundle());
      if (next.isPresent() && JarCopies.hasContent(subject.bundle(), next.get().file())) {
        return new StuckPlugin(reason + SAME_VERSION, false);
      }
      String effect = next.map(jar -> "load " + jar.version()).orElse("remove it");
      return new StuckPlugin(reason + "Restart this server to " + effect + ".", true);
    } catch (RejectedJarException | IOException e) {
      return new StuckPlugin(reason + "A restart would not help: " + e.getMessage(), false);
    }
  }

  private Optional<PluginJar> savedJar(Bundle bundle) throws RejectedJarException, IOException {
    String name = bundle.getSymbolicName();
    return plugins.read(
        name, deployed.owners(store.stateOf(name)).withoutCopiesOfDeclared().source());
  }

  private void complete(Bundle bundle) {
    try {
      runner.call(
          "Recover " + bundle.getSymbolicName(),
          () -> {
            installer.release(bundle);
            installer.load(bundle, savedJar(bundle));
            return bundle;
          });
      starter.start(bundle);
    } catch (AdminException e) {
      LOG.warn("Cannot recover {}: {}", bundle.getSymbolicName(), e.getMessage());
    }
  }
}
