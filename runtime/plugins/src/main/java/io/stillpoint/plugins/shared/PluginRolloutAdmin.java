package io.stillpoint.plugins.shared;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Declaration.Plugin;
import io.stillpoint.engine.admin.Deployment;
import io.stillpoint.engine.admin.Deployment.Declarations;
import io.stillpoint.engine.admin.DeploymentTarget.Occasion;
import io.stillpoint.engine.admin.DeploymentTarget.Terms;
import io.stillpoint.plugins.Consent;
import io.stillpoint.plugins.JarSource;
import io.stillpoint.plugins.PluginChange;
import io.stillpoint.plugins.PluginRollouts;
import io.stillpoint.plugins.jar.PluginJar;
import io.stillpoint.plugins.lifecycle.PluginManager;
import io.stillpoint.plugins.source.Download;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Implements {@link PluginRollouts}. */
@Component
public final class PluginRolloutAdmin implements PluginRollouts {
  private final BundleContext context;
  private final PluginManager plugins;
  private final Deployment deployment;

  @Activate
  public PluginRolloutAdmin(
      BundleContext context, @Reference PluginManager plugins, @Reference Deployment deployment) {
    this.context = context;
    this.plugins = plugins;
    this.deployment = deployment;
  }

  @Override
  public Started install(JarSource source, boolean local) {
    try (Download download = new Download(context)) {
      Path jar = download.fetch(source);
      if (staysHere(PluginJar.symbolicName(jar), local)) {
        return here(plugins.install(jar));
      }
      return rollOut(
          read(),
          plugins.declared().declare(jar, Optional.empty()),
          new Terms(Occasion.CHANGE, false),
          jar);
    }
  }

  @Override
  public Started update(JarSource source, Consent consent, boolean local) {
    try (Download download = new Download(context)) {
      Path jar = download.fetch(source);
      if (staysHere(PluginJar.symbolicName(jar), local)) {
        return here(plugins.updateWith(jar, consent));
      }
      return rollOut(
          read(),
          plugins.declared().declare(jar, Optional.of(consent)),
          new Terms(Occasion.CHANGE, consent.discard(), consent.schemaUpgrade()),
          jar);
    }
  }

  @Override
  public Started rollBack(String backend, boolean discard, boolean local) {
    String bundle = plugins.find(backend).bundle().getSymbolicName();
    if (staysHere(bundle, local)) {
      return here(plugins.rollBack(backend, discard));
    }
    Declarations basis = read();
    if (basis.previous().get(Plugin.keyOf(bundle)) instanceof Plugin previous
        && !previous.isAbsent()) {
      return rollOut(basis, previous, new Terms(Occasion.ROLLBACK, discard), null);
    }
    throw new AdminException(
        "The deployment has no previous version of "
            + bundle
            + ". To undo an update of only this server, add --local.");
  }

  @Override
  public Started uninstall(String backend, boolean discard, boolean allowHome, boolean local) {
    String bundle = plugins.find(backend).bundle().getSymbolicName();
    if (staysHere(bundle, local)) {
      return here(plugins.uninstall(backend, discard, allowHome));
    } else if (allowHome) {
      throw new AdminException(
          "--yes needs --local, because a rollout needs the home instance. Nothing was changed.");
    }
    return rollOut(read(), Plugin.absent(bundle), new Terms(Occasion.CHANGE, discard), null);
  }

  /** A lone server need not put a jar in its database, unless an earlier one is declared there. */
  private boolean staysHere(String bundle, boolean local) {
    return local
        || (!deployment.isShared()
            && !deployment.lastKnown().current().containsKey(Plugin.keyOf(bundle)));
  }

  private static Started here(PluginChange change) {
    return new Started(change, Optional.empty());
  }

  private Declarations read() {
    try {
      return deployment.readForChange();
    } catch (AdminException e) {
      throw new AdminException(e.getMessage() + " To change only this server, add --local.");
    }
  }

  private Started rollOut(Declarations basis, Plugin plugin, Terms terms, @Nullable Path jar) {
    String job = deployment.rollOut(basis, plugin, terms, jar);
    PluginChange change =
        plugins
            .declared()
            .lastChange(plugin.bundle())
            .orElseThrow(
                () ->
                    new AdminException("The bundle has changed again; see job:wait " + job + "."));
    return new Started(change, Optional.of(job));
  }
}
