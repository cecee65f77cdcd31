package io.stillpoint.format.table;

/** What a {@link TablePath} does with one {@link TableAttribute} of its source. */
enum Survival {
  /** The new table has the source's value from the start. */
  COPY,
  /** The new table gets the source's value once it has its items and accepts writes. */
  DEFER,
  /** The path's own code sets the value, because it has to validate or compute it. */
  DERIVE,
  /** The new table does not have the attribute. */
  SKIP
}
