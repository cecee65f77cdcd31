package io.stillpoint.backup.monitor;

import io.stillpoint.backup.config.BackupStores;
import io.stillpoint.backup.config.StoreLocation;
import io.stillpoint.backup.recovery.StateSaver;
import io.stillpoint.engine.admin.Metric;
import io.stillpoint.engine.admin.MetricSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Reports whether the backup store works, as the {@link StateSaver} finds every few seconds. Unlike
 * {@link BackupMonitor}, it also answers while the metadata store is unavailable.
 */
@Component(service = MetricSource.class)
public final class StoreMonitor implements MetricSource {
  private final BackupStores stores;
  private final StateSaver saver;

  @Activate
  public StoreMonitor(@Reference BackupStores stores, @Reference StateSaver saver) {
    this.stores = stores;
    this.saver = saver;
  }

  @Override
  public List<Metric> metrics() {
    StoreLocation store = stores.settings().store();
    return List.of(
        new Metric(
            "backup_store_up",
            "1 if this server can read and write the backup store",
            Map.of("path", Objects.toString(store.directory(), store.text())),
            saver.isStoreUsable() ? 1 : 0));
  }
}
