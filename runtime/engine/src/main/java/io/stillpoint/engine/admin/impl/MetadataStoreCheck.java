package io.stillpoint.engine.admin.impl;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.error.ServiceException;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Fails readiness while the metadata store cannot be read. The endpoint's {@code GET /} applies the
 * same test.
 */
@Component(
    service = HealthCheck.class,
    property = {"hc.name=metadata store", "hc.tags=ready"})
public final class MetadataStoreCheck implements HealthCheck {
  private final NameRegistry registry;

  @Activate
  public MetadataStoreCheck(@Reference NameRegistry registry) {
    this.registry = registry;
  }

  @Override
  public Result execute() {
    try {
      registry.ping();
      return new Result(
          Result.Status.OK, "Responding on the home instance '" + registry.home() + "'");
    } catch (StorageException | ServiceException e) {
      return new Result(Result.Status.CRITICAL, e.getMessage());
    }
  }
}
