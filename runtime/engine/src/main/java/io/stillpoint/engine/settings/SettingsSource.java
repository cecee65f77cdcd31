package io.stillpoint.engine.settings;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.metatype.annotations.Designate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides the current {@link EngineSettings}. An invalid configuration is logged and rejected as a
 * whole; the last valid one, initially {@link EngineSettings#DEFAULT}, stays in effect. Thread
 * safe.
 */
@Component(service = SettingsSource.class, configurationPid = "stillpoint")
@Designate(ocd = EngineConfiguration.class)
public final class SettingsSource {
  private static final Logger LOG = LoggerFactory.getLogger(SettingsSource.class);

  private final boolean forceInstantTables;
  private volatile EngineSettings current = EngineSettings.DEFAULT;

  /** Creates the component. The launcher's {@code --instant-tables} overrides the file. */
  @Activate
  public SettingsSource(BundleContext context, Map<String, ?> configuration) {
    forceInstantTables = Boolean.parseBoolean(context.getProperty("stillpoint.instantTables"));
    configure(configuration);
  }

  /** Creates a source from a configuration, for use without OSGi. */
  public SettingsSource(Map<String, ?> configuration) {
    forceInstantTables = false;
    configure(configuration);
  }

  /** Creates a source with fixed settings, for use without OSGi. */
  public SettingsSource(EngineSettings settings) {
    forceInstantTables = false;
    current = Objects.requireNonNull(settings, "settings");
  }

  @Modified
  void modified(Map<String, ?> configuration) {
    configure(configuration);
  }

  private void configure(Map<String, ?> configuration) {
    List<String> unknown = EngineSettings.unknownKeys(configuration);
    if (!unknown.isEmpty()) {
      LOG.warn(
          "etc/stillpoint.cfg: {} unknown and ignored. Valid keys are home, default, "
              + "encryptedAtRest, instantTables, "
              + "region, endpoint, masterKey, slowRequestMillis, trust, trust.sha256, trust.certificates, place.<table name "
              + "pattern> and group.<name>.",
          String.join(", ", unknown) + (unknown.size() == 1 ? " is" : " are"));
    }
    Map<String, Object> effective = new HashMap<>(configuration);
    if (forceInstantTables) {
      effective.put("instantTables", true);
    }
    try {
      current = EngineSettings.of(effective);
    } catch (IllegalArgumentException e) {
      LOG.error(
          "etc/stillpoint.cfg was rejected: {} The previous settings stay in effect: "
              + "home={}, default={}, region={}, {} placements.",
          e.getMessage(),
          current.home(),
          current.defaultInstance(),
          current.region(),
          current.placements().size());
    }
  }

  public EngineSettings current() {
    return current;
  }
}
