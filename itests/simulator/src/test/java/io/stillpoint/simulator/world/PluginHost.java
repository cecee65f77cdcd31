package io.stillpoint.simulator.world;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Declaration;
import io.stillpoint.engine.admin.Declaration.Plugin;
import io.stillpoint.engine.admin.DeploymentTarget;
import io.stillpoint.engine.admin.PluginStanding;
import io.stillpoint.support.concurrent.Wait;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Stands for a server's plugins bundle, with one plugin. What it has installed survives a restart.
 */
public final class PluginHost implements DeploymentTarget {
  public static final String BUNDLE = "com.acme";

  private static final Duration UPDATE_TIME = Duration.ofMillis(300);

  private final String server;
  private final MemoryJars jars = new MemoryJars();
  private Declaration installed = Plugin.absent(BUNDLE);

  PluginHost(String server) {
    this.server = server;
  }

  /** Returns the version of a plugin that fails its probe on one server. */
  public static String failingOn(Server server, String version) {
    return version + "-not-on-" + server;
  }

  public Declaration installed() {
    return installed;
  }

  @Override
  public Declaration capture(Declaration subject) {
    return installed;
  }

  @Override
  public MemoryJars jars() {
    return jars;
  }

  @Override
  public void apply(Declaration declaration, Terms terms) {
    if (declaration instanceof Plugin plugin
        && plugin.origin() == Plugin.Origin.JAR
        && !jars.has(plugin.sha256())) {
      throw new AdminException("Its jar is missing.");
    }
    Wait.pause(UPDATE_TIME);
    if (terms.occasion() == Occasion.CHANGE
        && ((Plugin) declaration).version().endsWith("-not-on-" + server)) {
      throw new AdminException("It failed its probe.");
    }
    installed = resolve(declaration);
    Wait.pause(UPDATE_TIME);
  }

  @Override
  public List<Declaration> configured() {
    return List.of();
  }

  @Override
  public void finishStart(Runnable beforeReady) {
    beforeReady.run();
  }

  @Override
  public boolean hasApplied(Declaration declaration) {
    return installed.equals(resolve(declaration));
  }

  @Override
  public PluginStanding standing(Declaration applied) {
    return new PluginStanding.Settled();
  }

  @Override
  public Map<String, String> settingDigests() {
    return Map.of();
  }

  /** The distribution does not have the plugin. */
  private static Declaration resolve(Declaration declaration) {
    return declaration.equals(Plugin.shipped(BUNDLE)) ? Plugin.absent(BUNDLE) : declaration;
  }
}
