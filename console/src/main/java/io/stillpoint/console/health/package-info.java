/**
 * Runs Felix Health Check services for the shell, the HTTP probes, the metrics and the web console.
 */
package io.stillpoint.console.health;
