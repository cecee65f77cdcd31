/** Snapshots of tables, and online copies of the database (docs/operating/snapshots.md). */
package io.stillpoint.sqlite.snapshot;
