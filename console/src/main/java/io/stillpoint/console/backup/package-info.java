/** Shell commands for backups, imports and their jobs. */
package io.stillpoint.console.backup;
