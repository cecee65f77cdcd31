/**
 * Installs, updates and uninstalls backend bundles in a running server (RT-2 to RT-4). The only
 * engine service it uses is {@link io.stillpoint.engine.admin.InstanceControl}. See
 * docs/operating/plugins.md.
 */
package io.stillpoint.plugins.lifecycle;
