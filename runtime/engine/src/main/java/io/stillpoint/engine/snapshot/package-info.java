/** Open snapshots, and exports of them (docs/operating/snapshots.md). */
package io.stillpoint.engine.snapshot;
