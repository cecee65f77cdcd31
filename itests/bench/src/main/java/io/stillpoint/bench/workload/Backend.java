package io.stillpoint.bench.workload;

import java.util.Locale;

/** Stillpoint on one of its backends, or the server that it is compared with. */
public enum Backend {
  SQLITE("SQLite"),
  POSTGRES("PostgreSQL"),
  MONGODB("MongoDB"),
  CASSANDRA("Cassandra"),
  /** The instance that {@code --config} describes. */
  CUSTOM("Custom"),
  DYNOXIDE("dynoxide");

  private final String title;

  Backend(String title) {
    this.title = title;
  }

  String title() {
    return title;
  }

  /** Returns the name on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
