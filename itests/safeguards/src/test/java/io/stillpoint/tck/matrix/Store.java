package io.stillpoint.tck.matrix;

import java.util.List;

/** The backend that a row runs on. */
enum Store {
  SQLITE("SQLite"),
  POSTGRES("PostgreSQL"),
  MONGODB("MongoDB"),
  CASSANDRA("Cassandra");

  /** The backends with a store of their own. The others use the generic one. */
  static List<Store> sql() {
    return List.of(SQLITE, POSTGRES);
  }

  private final String title;

  Store(String title) {
    this.title = title;
  }

  String title() {
    return title;
  }
}
