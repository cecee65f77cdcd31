/** Shell commands for backups, imports and table verification. */
package io.stillpoint.console.backup;
