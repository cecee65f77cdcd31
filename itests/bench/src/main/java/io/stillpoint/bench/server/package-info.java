/** Starts the servers and databases that are measured. */
@org.jspecify.annotations.NullMarked
package io.stillpoint.bench.server;
