package io.stillpoint.plugins;

/** Who decides which version of a plugin a server runs. */
public enum PluginOwner {
  /** Nobody has replaced or uninstalled the shipped bundle. */
  DISTRIBUTION,
  /** A command has declared the plugin for all servers. */
  DEPLOYMENT,
  /** An operator has put a jar in {@code deploy/}. */
  FILE,
  /** A pin overrides the owner on this server. */
  PIN
}
