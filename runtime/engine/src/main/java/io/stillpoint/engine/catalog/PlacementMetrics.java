package io.stillpoint.engine.catalog;

import io.stillpoint.engine.admin.Metric;
import io.stillpoint.engine.admin.MetricSource;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.InstanceState;
import io.stillpoint.engine.deployment.Metadata;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Reports which instance holds each table, and which instances share a database server. Alert rules
 * need both to tell the effects of an outage from independent problems, so this class never calls a
 * database.
 */
@Component(service = MetricSource.class)
public final class PlacementMetrics implements MetricSource {
  private record DatabaseServer(String backend, String hosts) {}

  private final BackendDirectory backends;
  private final Metadata metadata;
  private final RegistryCache registrations;

  @Activate
  public PlacementMetrics(
      @Reference BackendDirectory backends,
      @Reference Metadata metadata,
      @Reference RegistryCache registrations) {
    this.backends = backends;
    this.metadata = metadata;
    this.registrations = registrations;
  }

  @Override
  public List<Metric> metrics() {
    return Stream.concat(
            registrations.lastListing().stream().map(PlacementMetrics::placement),
            colocations().stream())
        .toList();
  }

  private static Metric placement(TableRegistration table) {
    return new Metric(
        "placement",
        "1 for the instance that holds a table",
        Map.of(
            "account",
            table.account(),
            "table",
            table.name(),
            "backend_instance",
            table.instance()),
        1);
  }

  /**
   * Points each instance to the first one on its database server. The home comes first, then the
   * others by name.
   */
  private List<Metric> colocations() {
    String home = metadata.home();
    Comparator<InstanceState> homeFirst =
        Comparator.comparing(instance -> !instance.name().equals(home));
    Map<DatabaseServer, String> firstByServer = new HashMap<>();
    List<Metric> metrics = new ArrayList<>();
    for (InstanceState instance :
        backends.instances().stream()
            .sorted(homeFirst.thenComparing(InstanceState::name))
            .toList()) {
      var server =
          new DatabaseServer(
              instance.properties().backend(), instance.properties().databaseHosts());
      String first = firstByServer.computeIfAbsent(server, absent -> instance.name());
      if (!server.hosts().isEmpty() && !first.equals(instance.name())) {
        metrics.add(
            new Metric(
                "backend_colocated",
                "1 if an instance has the same database server as another",
                Map.of("backend_instance", instance.name(), "with", first),
                1));
      }
    }
    return metrics;
  }
}
