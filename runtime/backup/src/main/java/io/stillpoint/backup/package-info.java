/** Runs backups, restores, imports and exports as resumable jobs. See docs/internals/backups.md. */
package io.stillpoint.backup;
