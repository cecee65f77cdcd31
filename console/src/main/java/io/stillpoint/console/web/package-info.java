/**
 * The admin listener, which serves the web console, {@code /metrics} and the health probes (OPS-6,
 * OPS-7). The pages are in the resource folder {@code web/}. The JSON under {@code /api/} is
 * private to them.
 */
package io.stillpoint.console.web;
