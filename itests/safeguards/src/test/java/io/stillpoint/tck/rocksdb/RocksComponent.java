package io.stillpoint.tck.rocksdb;

import io.stillpoint.api.backend.SettingDescription;
import io.stillpoint.api.backend.SettingsProvider;
import io.stillpoint.support.embedded.EmbeddedComponent;
import java.util.List;
import java.util.Map;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;

/** Completes the backend: runs one instance for each configuration file. */
@Component(
    configurationPid = "io.stillpoint.rocksdb",
    configurationPolicy = ConfigurationPolicy.REQUIRE,
    service = {})
public final class RocksComponent extends EmbeddedComponent {
  @Activate
  public RocksComponent(BundleContext context, Map<String, Object> configuration) {
    super(context, configuration, RocksStore.BACKEND);
  }

  /** Describes the settings to the server. The manifest names this class. */
  public static final class Provider implements SettingsProvider {
    @Override
    public List<SettingDescription> settings() {
      return RocksStore.BACKEND.schema().describe();
    }
  }
}
