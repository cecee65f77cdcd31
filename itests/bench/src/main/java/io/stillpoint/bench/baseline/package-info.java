/** The baselines with which the server is compared. */
@org.jspecify.annotations.NullMarked
package io.stillpoint.bench.baseline;
