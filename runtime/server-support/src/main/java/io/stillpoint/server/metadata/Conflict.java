package io.stillpoint.server.metadata;

/** Ends an attempt that has changed nothing, because something that it read is out of date. */
final class Conflict extends RuntimeException {
  private static final long serialVersionUID = 1L;

  Conflict() {
    super(null, null, false, false);
  }
}
