/** The clock that the engine's background work reads, and the scheduler that runs that work. */
package io.stillpoint.engine.time;
