/**
 * Collects metrics when they are requested, and writes them in the Prometheus text format (OPS-7).
 */
package io.stillpoint.console.metrics;
