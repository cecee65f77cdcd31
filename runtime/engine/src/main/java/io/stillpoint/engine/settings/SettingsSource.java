package io.stillpoint.engine.settings;

import java.util.List;
import java.util.Map;
import java.util.Objects;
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

  private volatile EngineSettings current = EngineSettings.DEFAULT;

  @Activate
  public SettingsSource(Map<String, ?> configuration) {
    configure(configuration);
  }

  /** Creates a source with fixed settings, for use without OSGi. */
  public SettingsSource(EngineSettings settings) {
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
              + "region, endpoint, masterKey, slowRequestMillis, trust, trust.sha256, trust.certificates, place.<table name "
              + "pattern> and group.<name>.",
          String.join(", ", unknown) + (unknown.size() == 1 ? " is" : " are"));
    }
    try {
      current = EngineSettings.of(configuration);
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
