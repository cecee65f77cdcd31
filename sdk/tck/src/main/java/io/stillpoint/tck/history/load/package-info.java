/**
 * Generates histories. {@link io.stillpoint.tck.history.load.Workload} sends pseudorandom
 * operations through a {@link io.stillpoint.tck.history.load.Client} and records them.
 */
package io.stillpoint.tck.history.load;
