package io.stillpoint.engine.backend;

import io.stillpoint.api.backend.Limits;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Diagnostics;
import io.stillpoint.api.storage.Gauge;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.BackendDetails;
import io.stillpoint.engine.admin.BackendSummary;
import io.stillpoint.engine.admin.Backends;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.protocol.error.ServiceException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongFunction;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements {@link Backends} on top of the {@link BackendDirectory}. */
@Component(service = Backends.class)
public final class BackendAdmin implements Backends {
  private static final Logger LOG = LoggerFactory.getLogger(BackendAdmin.class);

  private final BackendDirectory directory;
  private final JobBudget budget;
  private final SettingsSource settings;
  private final LongFunction<String> bundleNames;

  @Activate
  public BackendAdmin(
      BundleContext context,
      @Reference BackendDirectory directory,
      @Reference JobBudget budget,
      @Reference SettingsSource settings) {
    this(directory, budget, settings, id -> name(context.getBundle(id)));
  }

  BackendAdmin(
      BackendDirectory directory,
      JobBudget budget,
      SettingsSource settings,
      LongFunction<String> bundleNames) {
    this.directory = directory;
    this.budget = budget;
    this.settings = settings;
    this.bundleNames = bundleNames;
  }

  private static String name(Bundle bundle) {
    return bundle == null ? "" : bundle.getSymbolicName() + " " + bundle.getVersion();
  }

  @Override
  public List<BackendSummary> list() {
    return directory.instances().stream().map(this::summary).toList();
  }

  @Override
  public BackendDetails describe(String instance) {
    // If two services share a name, the rejected one sorts last.
    InstanceState state =
        directory.instances().stream()
            .filter(candidate -> candidate.name().equals(instance))
            .findFirst()
            .orElseThrow(() ->
                new AdminException(
                    "No backend instance '"
                        + instance
                        + "' is running. Run backend:list to see the instances, or instance:diag "
                        + instance
                        + " to diagnose this one."));
    InstanceProperties properties = state.properties();
    Limits limits = null;
    List<Gauge> gauges = List.of();
    Optional<String> primary = Optional.empty();
    List<String> warnings = List.of();
    try (Lease<StorageEngine> lease = directory.lease(instance)) {
      Diagnostics diagnostics = lease.service().diagnostics();
      primary = diagnostics.primary();
      warnings = diagnostics.warnings();
      limits = lease.service().limits();
      gauges = diagnostics.gauges();
    } catch (ServiceException | StorageException e) {
      LOG.debug("Cannot read the limits of '{}'", instance, e);
    }
    List<String> holders = budget.holders(instance);
    int freeSlots = Math.max(0, properties.capacity().slots() - holders.size());
    return new BackendDetails(
        summary(state),
        properties.provider().bundleId(),
        properties.provider().contract(),
        properties.behavior().updateMode().name().toLowerCase(Locale.ROOT),
        directory.bulkhead(instance).limit(),
        directory.bulkhead(instance).inFlight(),
        directory.bulkhead(instance).waiting(),
        limits == null ? OptionalLong.empty() : OptionalLong.of(limits.maxBatchEntries()),
        limits == null ? OptionalLong.empty() : OptionalLong.of(limits.maxBatchBytes()),
        properties.capacity().permits(),
        limits == null ? OptionalLong.empty() : OptionalLong.of(limits.freePermits()),
        properties.capacity().slots(),
        limits == null ? OptionalLong.empty() : OptionalLong.of(freeSlots),
        holders,
        budget.waiters(instance),
        properties.behavior().controlPlaneDelay(),
        gauges,
        primary,
        warnings);
  }

  private static BackendSummary.Status status(InstanceState state) {
    if (state.isRefused()) {
      return BackendSummary.Status.REFUSED;
    }
    return switch (state.properties().status()) {
      case CONNECTING -> BackendSummary.Status.CONNECTING;
      case SERVING ->
          state.admitted() ? BackendSummary.Status.SERVING : BackendSummary.Status.CONNECTING;
      case FAILED -> BackendSummary.Status.FAILED;
    };
  }

  private BackendSummary summary(InstanceState state) {
    InstanceProperties properties = state.properties();
    return new BackendSummary(
        properties.name(),
        properties.backend(),
        properties.provider().bundleId() < 0
            ? ""
            : bundleNames.apply(properties.provider().bundleId()),
        status(state),
        state.isServing() ? properties.reason() : state.problem(),
        properties.name().equals(settings.current().home()),
        properties.durable(),
        properties.behavior().scanOrder().name().toLowerCase(Locale.ROOT));
  }
}
