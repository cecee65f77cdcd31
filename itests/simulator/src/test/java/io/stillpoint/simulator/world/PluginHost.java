package io.stillpoint.simulator.world;

import io.stillpoint.backup.config.BackupSettings;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Declaration;
import io.stillpoint.engine.admin.Declaration.Plugin;
import io.stillpoint.engine.admin.Declaration.Settings;
import io.stillpoint.engine.admin.DeploymentTarget;
import io.stillpoint.engine.admin.PluginStanding;
import io.stillpoint.simulator.kernel.Kernel;
import io.stillpoint.simulator.world.PluginVersion.Defect;
import io.stillpoint.support.concurrent.Wait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Stands for a server's plugins bundle, with one plugin and the backup settings. What it has
 * installed survives a restart.
 */
public final class PluginHost implements DeploymentTarget {
  public static final String BUNDLE = "com.acme";

  private static final Duration UPDATE_TIME = Duration.ofMillis(300);

  private final String server;
  private final Runnable onNewSettings;
  private final MemoryJars jars = new MemoryJars();
  private Declaration installed = Plugin.absent(BUNDLE);
  private final List<PluginVersion> started = new ArrayList<>();
  private Optional<Probation> probation = Optional.empty();
  private boolean toldToDowngrade;
  private Settings backupSettings = new Settings(BackupSettings.PID, Map.of());

  private record Probation(Duration start, boolean reversible) {}

  PluginHost(String server, Runnable onNewSettings) {
    this.server = server;
    this.onNewSettings = onNewSettings;
  }

  Map<String, String> backupSettings() {
    return backupSettings.values();
  }

  /** Returns every version whose code has run on this server. */
  public List<PluginVersion> started() {
    return started.stream().distinct().toList();
  }

  /** Returns whether this server was ever told to return to a lower schema. */
  public boolean wasToldToDowngrade() {
    return toldToDowngrade;
  }

  public Declaration installed() {
    return installed;
  }

  @Override
  public Declaration capture(Declaration subject) {
    return subject instanceof Settings ? backupSettings : installed;
  }

  @Override
  public MemoryJars jars() {
    return jars;
  }

  @Override
  public void apply(Declaration declaration, Terms terms) {
    if (declaration instanceof Settings settings) {
      backupSettings = settings;
      onNewSettings.run();
      return;
    }
    if (declaration instanceof Plugin plugin
        && plugin.origin() == Plugin.Origin.JAR
        && !jars.has(plugin.sha256())) {
      throw new AdminException("Its jar is missing.");
    }
    Wait.pause(UPDATE_TIME);
    PluginVersion version = PluginVersion.of(resolve(declaration));
    int raise = version.schema() - PluginVersion.of(installed).schema();
    if (raise < 0 || (raise > 0 && !terms.schemaUpgrade())) {
      toldToDowngrade |= raise < 0;
      throw new AdminException("It has another schema.");
    }
    boolean isChange = terms.occasion() == Occasion.CHANGE;
    if (isChange && version.defect() == Defect.REFUSED_BY_ONE && version.server().equals(server)) {
      throw new AdminException("It is not trusted.");
    }
    started.add(version);
    boolean works = version.defect() != Defect.FAILS_TO_START;
    if (works || raise > 0) {
      installed = resolve(declaration);
      probation =
          isChange
              ? Optional.of(new Probation(Kernel.current().elapsed(), raise == 0))
              : Optional.empty();
    }
    Wait.pause(UPDATE_TIME);
    if (!works) {
      throw new AdminException("It failed its probe.");
    }
  }

  @Override
  public List<Declaration> configured() {
    return backupSettings.isAbsent() ? List.of() : List.of(backupSettings);
  }

  @Override
  public void finishStart(Runnable beforeReady) {
    beforeReady.run();
  }

  @Override
  public boolean hasApplied(Declaration declaration) {
    return capture(declaration).equals(resolve(declaration));
  }

  @Override
  public PluginStanding standing(Declaration applied) {
    if (applied instanceof Settings || !hasApplied(applied) || probation.isEmpty()) {
      return new PluginStanding.Settled();
    }
    Duration served = Kernel.current().elapsed().minus(probation.get().start());
    return PluginVersion.of(installed).hasFailedAfter(served)
        ? new PluginStanding.Failed("Its calls fail.", probation.get().reversible())
        : new PluginStanding.OnProbation(served, "No call has failed.");
  }

  @Override
  public Set<String> failingInstances() {
    return Set.of();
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
