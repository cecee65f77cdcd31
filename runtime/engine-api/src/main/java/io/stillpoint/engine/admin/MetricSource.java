package io.stillpoint.engine.admin;

import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Contributes metrics to {@code /metrics} and the web console (OPS-7). Register it as an OSGi
 * service.
 */
@ConsumerType
@FunctionalInterface
public interface MetricSource {
  /**
   * Returns the current values. The console calls this on a background thread, at most once a
   * second. It leaves out a source that throws or takes more than two seconds.
   */
  List<Metric> metrics();
}
