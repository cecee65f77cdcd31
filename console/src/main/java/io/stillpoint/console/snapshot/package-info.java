/** The {@code snapshot:} commands, which export tables and manage open snapshots. */
package io.stillpoint.console.snapshot;
