package io.stillpoint.console.metrics;

import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.instrumentation.jvm.JvmBufferPoolMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmClassLoadingMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmGarbageCollectorMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmMemoryMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmThreadsMetrics;
import io.prometheus.metrics.instrumentation.jvm.ProcessMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.stillpoint.engine.admin.Metric;
import io.stillpoint.engine.admin.RequestCounts;
import io.stillpoint.engine.admin.RequestStatistics;
import io.stillpoint.engine.admin.Usage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes metrics in the Prometheus text format. The client library is loaded at the first scrape.
 * Thread-safe.
 */
public final class PrometheusFormat {
  public static final String CONTENT_TYPE = PrometheusTextFormatWriter.CONTENT_TYPE;

  private static final Logger LOG = LoggerFactory.getLogger(PrometheusFormat.class);
  private static final String PREFIX = "stillpoint_";
  private static final PrometheusRegistry JVM = jvmRegistry();
  private static final List<Double> BOUNDS =
      Stream.concat(RequestStatistics.BUCKET_BOUNDS.stream(), Stream.of(Double.POSITIVE_INFINITY))
          .toList();

  private PrometheusFormat() {}

  /**
   * Leaves out the allocation metrics, whose JMX listener would keep this bundle's classes loaded.
   */
  private static PrometheusRegistry jvmRegistry() {
    PrometheusRegistry registry = new PrometheusRegistry();
    JvmBufferPoolMetrics.builder().register(registry);
    JvmClassLoadingMetrics.builder().register(registry);
    JvmGarbageCollectorMetrics.builder().register(registry);
    JvmMemoryMetrics.builder().register(registry);
    JvmThreadsMetrics.builder().register(registry);
    ProcessMetrics.builder().register(registry);
    return registry;
  }

  /**
   * Returns the given metrics and those of the JVM as UTF-8. Skips duplicate and invalid series.
   *
   * @param statistics null if the engine is not running
   */
  public static byte[] write(@Nullable RequestStatistics statistics, List<Metric> metrics)
      throws IOException {
    List<MetricSnapshot> families = new ArrayList<>(JVM.scrape().stream().toList());
    List<Metric> all = new ArrayList<>();
    if (statistics != null) {
      List<RequestCounts> requests = statistics.counts();
      families.addAll(histograms(requests, statistics.usage().latencies()));
      all.addAll(requests.stream().flatMap(PrometheusFormat::counters).toList());
    }
    all.addAll(metrics);
    families.addAll(countersAndGauges(all));
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    PrometheusTextFormatWriter.create().write(text, new MetricSnapshots(families));
    return text.toByteArray();
  }

  /** Returns a family, which is all series of one name, for each name among the histograms. */
  private static List<MetricSnapshot> histograms(
      List<RequestCounts> requests, List<Usage.Histogram> others) {
    List<MetricSnapshot> families = new ArrayList<>();
    Stream.concat(requests.stream().map(PrometheusFormat::durations), others.stream())
        .collect(Collectors.groupingBy(Usage.Histogram::name))
        .forEach((name, series) -> families.add(latencies(name, series)));
    return families;
  }

  private static Usage.Histogram durations(RequestCounts counts) {
    return new Usage.Histogram(
        "request_duration_seconds", labelsOf(counts), counts.buckets(), counts.seconds());
  }

  private static List<MetricSnapshot> countersAndGauges(List<Metric> metrics) {
    // The suffix _total marks a counter. The library adds it again when it writes one.
    Map<String, List<Metric>> byName =
        metrics.stream()
            .collect(
                Collectors.groupingBy(
                    metric -> PREFIX + metric.name().replaceFirst("_total$", "")));
    List<MetricSnapshot> families = new ArrayList<>();
    byName.forEach((name, series) -> {
      try {
        families.add(family(name, series));
      } catch (IllegalArgumentException e) {
        LOG.info("Skipped the metric {}: {}", name, e.getMessage());
      }
    });
    return families;
  }

  private static Map<String, String> labelsOf(RequestCounts counts) {
    return Map.of("operation", counts.operation(), ServerMetrics.INSTANCE, counts.instance());
  }

  private static Stream<Metric> counters(RequestCounts counts) {
    Stream.Builder<Metric> metrics = Stream.builder();
    metrics.add(
        new Metric(
            "requests_total",
            "Completed requests, including failed ones",
            labelsOf(counts),
            (double) counts.total()));
    for (RequestCounts.ErrorCount error : counts.errors()) {
      Map<String, String> labels = new HashMap<>(labelsOf(counts));
      labels.put("error", error.type());
      labels.put("status", Integer.toString(error.status()));
      metrics.add(
          new Metric("request_errors_total", "Failed requests", labels, (double) error.count()));
    }
    return metrics.build();
  }

  private static MetricSnapshot latencies(String name, List<Usage.Histogram> series) {
    var family =
        HistogramSnapshot.builder()
            .name(PREFIX + name)
            .help("Time that the engine took to respond");
    for (Usage.Histogram counts : series) {
      family.dataPoint(
          HistogramDataPointSnapshot.builder()
              .labels(toLabels(counts.labels()))
              .sum(counts.seconds())
              .classicHistogramBuckets(ClassicHistogramBuckets.of(BOUNDS, counts.buckets()))
              .build());
    }
    return family.build();
  }

  private static MetricSnapshot family(String name, List<Metric> series) {
    Map<Labels, Double> values = new HashMap<>();
    series.forEach(metric -> values.putIfAbsent(toLabels(metric.labels()), metric.value()));
    Metric first = series.get(0);
    if (first.name().endsWith("_total")) {
      var counter = CounterSnapshot.builder().name(name).help(first.description());
      values.forEach((labels, value) ->
          counter.dataPoint(
              CounterDataPointSnapshot.builder().labels(labels).value(value).build()));
      return counter.build();
    }
    var gauge = GaugeSnapshot.builder().name(name).help(first.description());
    values.forEach((labels, value) ->
        gauge.dataPoint(GaugeDataPointSnapshot.builder().labels(labels).value(value).build()));
    return gauge.build();
  }

  private static Labels toLabels(Map<String, String> labels) {
    Labels.Builder builder = Labels.builder();
    labels.forEach(builder::label);
    return builder.build();
  }
}
