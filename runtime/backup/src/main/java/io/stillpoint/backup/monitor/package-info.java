/** The health checks and metrics of backups, archives and verifications. */
package io.stillpoint.backup.monitor;
