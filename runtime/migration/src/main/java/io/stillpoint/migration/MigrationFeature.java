package io.stillpoint.migration;

import io.stillpoint.engine.feature.Feature;
import io.stillpoint.format.table.TableDefinition;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Plugs migrations into the engine: it starts the job of each table that is being migrated. */
@Component(service = MigrationFeature.class)
public final class MigrationFeature implements Feature {
  private final MigrationService service;

  @Activate
  public MigrationFeature(@Reference MigrationService service) {
    this.service = service;
  }

  @Override
  public void onDefinition(TableDefinition table) {
    if (table.isMigrating()) {
      service.ensureJob(table);
    }
  }
}
