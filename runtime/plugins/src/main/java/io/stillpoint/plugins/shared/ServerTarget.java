package io.stillpoint.plugins.shared;

import io.stillpoint.engine.admin.Declaration;
import io.stillpoint.engine.admin.Declaration.Plugin;
import io.stillpoint.engine.admin.Deployment;
import io.stillpoint.engine.admin.DeploymentTarget;
import io.stillpoint.engine.admin.LocalJars;
import io.stillpoint.engine.admin.PluginStanding;
import io.stillpoint.plugins.config.ConfigurationReconciler;
import io.stillpoint.plugins.config.SettingsCatalog;
import io.stillpoint.plugins.lifecycle.PluginManager;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/**
 * Implements {@link DeploymentTarget}. It passes each declaration to the part that manages its
 * kind.
 */
@Component(immediate = true)
public final class ServerTarget implements DeploymentTarget {
  @Reference PluginManager plugins;
  @Reference DeclaredConfiguration configuration;
  @Reference ConfigurationReconciler reconciler;
  @Reference SettingsCatalog catalog;
  @Reference Deployment deployment;

  @Activate
  void start() {
    deployment.setTarget(this);
  }

  @Deactivate
  void stop() {
    deployment.setTarget(null);
  }

  @Override
  public Declaration capture(Declaration subject) {
    return subject instanceof Plugin plugin
        ? plugins.declared().capture(plugin.bundle())
        : subject.removal();
  }

  @Override
  public LocalJars jars() {
    return plugins.jars();
  }

  @Override
  public void apply(Declaration declaration, Terms terms) {
    if (declaration instanceof Plugin plugin) {
      plugins.declared().apply(plugin, terms);
    } else if (terms.occasion() == Occasion.CATCH_UP) {
      configuration.catchUp(declaration);
    } else {
      configuration.change(declaration);
    }
  }

  @Override
  public List<Declaration> configured() {
    return reconciler.declarations();
  }

  @Override
  public void finishStart(Runnable beforeReady) {
    plugins.finishStart();
    reconciler.finishStart(beforeReady);
  }

  @Override
  public boolean hasApplied(Declaration declaration) {
    return declaration instanceof Plugin plugin
        ? plugins.declared().hasApplied(plugin)
        : configured().contains(declaration);
  }

  @Override
  public PluginStanding standing(Declaration applied) {
    return applied instanceof Plugin plugin
        ? plugins.declared().standing(plugin)
        : new PluginStanding.Settled();
  }

  @Override
  public Set<String> failingInstances() {
    return plugins.failingInstances();
  }

  @Override
  public Map<String, String> settingDigests() {
    return catalog.digests(reconciler::settingsInEffect);
  }
}
