/** Measures the standard workloads, and presents the results. */
@org.jspecify.annotations.NullMarked
package io.stillpoint.bench.workload;
