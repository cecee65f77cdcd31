package io.stillpoint.engine.catalog;

import io.stillpoint.engine.admin.Metric;
import io.stillpoint.engine.admin.MetricSource;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.deployment.Metadata;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Warns while the metadata store is unavailable, and fails readiness if no table can be served
 * without it. The endpoint's {@code GET /} applies the same test. Never waits for the store,
 * because a load balancer treats a slow probe as a failed one.
 */
@Component(
    service = {HealthCheck.class, MetricSource.class},
    property = {"hc.name=metadata store", "hc.tags=ready"})
public final class MetadataStoreCheck implements HealthCheck, MetricSource {
  private final Metadata metadata;
  private final SettingsSource settings;
  private final RegistryCache cache;

  @Activate
  public MetadataStoreCheck(
      @Reference Metadata metadata,
      @Reference RegistryCache registrations,
      @Reference SettingsSource settings) {
    this.metadata = metadata;
    this.settings = settings;
    cache = registrations;
  }

  @Override
  public Result execute() {
    String home = "the home instance '" + metadata.home() + "'";
    Optional<String> outage = cache.outage();
    if (outage.isEmpty()) {
      return metadata.isHome(settings.configuredHome())
          ? new Result(Result.Status.OK, "Responding on " + home)
          : new Result(
              Result.Status.WARN,
              "Responding on %s, but a start depends on '%s'. Set home=%s in etc/stillpoint.cfg or, if this server has --database, give that the new URL with ?instance=%<s, and run instance:add %2$s if it still holds tables."
                  .formatted(home, settings.configuredHome(), metadata.home()));
    }
    return cache.isReady()
        ? new Result(
            Result.Status.WARN,
            "Unavailable on "
                + home
                + ". Tables on other instances are served, but none can be created, deleted or"
                + " listed, and jobs wait. "
                + outage.get())
        : new Result(Result.Status.CRITICAL, outage.get());
  }

  @Override
  public List<Metric> metrics() {
    return List.of(
        new Metric(
            "metadata_store_up",
            "1 if the metadata store responds",
            Map.of("backend_instance", metadata.home()),
            cache.outage().isEmpty() ? 1 : 0));
  }
}
