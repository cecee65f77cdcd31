/** Reads table snapshots and exports them to files (docs/operating/snapshots.md). */
package io.stillpoint.engine.snapshot;
