/** The settings in {@code etc/io.stillpoint.backup.cfg}, and the stores that they name. */
package io.stillpoint.backup.config;
