package io.stillpoint.console.metrics;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.console.probe.Probe;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Metric;
import io.stillpoint.engine.admin.MetricSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

/**
 * Reads all metric sources concurrently. A source that fails or hangs does not affect the others.
 * Thread-safe.
 */
@Component(service = MetricsCollector.class)
public final class MetricsCollector {
  private static final Duration MAX_AGE = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final Map<MetricSource, Probe<List<Metric>>> contributed = new ConcurrentHashMap<>();
  private final List<Probe<List<Metric>>> builtIn;
  private final ServerMetrics server;

  @Activate
  public MetricsCollector(@Reference ServerMetrics server) {
    this.server = server;
    builtIn =
        List.of(
            new Probe<>("backends", server::backends),
            new Probe<>("configuration", server::configuration),
            new Probe<>("poller", server::poller),
            new Probe<>("swaps", server::swaps));
  }

  @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
  void addSource(MetricSource source) {
    contributed.put(source, new Probe<>(source.getClass().getSimpleName(), source::metrics));
  }

  void removeSource(MetricSource source) {
    contributed.remove(source);
  }

  /** Returns the metrics of the {@link MetricSource} services. */
  public List<Metric> collectContributed() {
    return collect(contributed.values().stream());
  }

  /** Returns all metrics except those of requests and the JVM. Blocks for at most 8 seconds. */
  public List<Metric> collectAll() {
    List<Metric> metrics = collect(Stream.concat(builtIn.stream(), contributed.values().stream()));
    metrics.addAll(server.health());
    return metrics;
  }

  private static List<Metric> collect(Stream<Probe<List<Metric>>> sources) {
    List<Metric> metrics = new ArrayList<>();
    Deadline deadline = Deadline.after(TIMEOUT);
    for (Probe.Reading<List<Metric>> reading :
        sources.map(source -> source.read(MAX_AGE)).toList()) {
      int up = 1;
      try {
        metrics.addAll(reading.await(deadline));
      } catch (AdminException e) {
        up = 0;
      }
      metrics.add(
          new Metric(
              "metric_source_up",
              "Whether a source's metrics could be read",
              Map.of("source", reading.name()),
              up));
    }
    return metrics;
  }
}
