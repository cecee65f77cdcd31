package io.stillpoint.tck.matrix;

/** The backend that a row runs on. */
enum Store {
  SQLITE("SQLite"),
  POSTGRES("PostgreSQL");

  private final String title;

  Store(String title) {
    this.title = title;
  }

  String title() {
    return title;
  }
}
