/**
 * Installs, updates and uninstalls backend bundles in a running server (RT-2 to RT-4). See
 * docs/operating/plugins.md.
 */
package io.stillpoint.plugins.lifecycle;
