/**
 * Installs, updates and uninstalls the bundles of backends in a serving server (RT-2 to RT-4, RT-7,
 * RT-8). docs/operating/plugins.md has the states, the order of steps and what clients see.
 */
package io.stillpoint.engine.plugin;
