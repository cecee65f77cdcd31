/** Runs the benchmarks, and compares their results with the goals. */
@org.jspecify.annotations.NullMarked
package io.stillpoint.bench;
