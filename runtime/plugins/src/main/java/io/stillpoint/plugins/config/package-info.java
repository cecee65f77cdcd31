/**
 * Applies changes in {@code etc/} to a running server, unless they would harm it (OPS-5). The
 * launcher loads the folder at startup. See docs/operating/configuration.md.
 */
package io.stillpoint.plugins.config;
