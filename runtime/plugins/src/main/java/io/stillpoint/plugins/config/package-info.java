/**
 * Applies changes in {@code etc/} to a running server, unless they would harm it (OPS-5). Felix
 * File Install only loads the folder at startup, because it applies every change unchecked. See
 * docs/operating/configuration.md.
 */
package io.stillpoint.plugins.config;
