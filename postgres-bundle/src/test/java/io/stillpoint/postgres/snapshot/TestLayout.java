package io.stillpoint.postgres.snapshot;

/** The location of the catalog of an instance under test. */
enum TestLayout {
  /** In the data database. */
  SHARED,
  /** In a separate database. */
  SEPARATE
}
