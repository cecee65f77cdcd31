package io.stillpoint.plugins.jar;

import java.nio.file.Path;

/** Where a server gets a bundle. */
public sealed interface Source {
  Source SHIPPED = new Shipped();
  Source ABSENT = new Absent();

  /** The distribution's jar, or nothing if the distribution has no such bundle. */
  record Shipped() implements Source {}

  /** Nowhere: the bundle is uninstalled. */
  record Absent() implements Source {}

  /** A jar in the {@link PluginStore}. */
  record Stored(String sha256) implements Source {}

  /** A jar in {@code deploy/}. */
  record Deployed(Path file) implements Source {}
}
