package io.stillpoint.format.table;

/**
 * The one number that says which stored formats the servers of a deployment may write. A server
 * reads every format up to {@link #LATEST}. See docs/internals/format.md.
 *
 * <p>To change a released format, add a constant, and write the new format only where the
 * deployment's number {@link #includes} it.
 */
public enum DataFormat {
  /** The formats of 0.1.0. */
  ORIGINAL,

  /** Items, index entries and change logs have checksums. */
  CHECKSUMS,

  /**
   * Change records and archives name each batch's tables, so that a restore can keep it whole. An
   * export job without a bucket writes to the backup store.
   */
  BATCH_TABLES;

  /** The format of a new deployment, and of one whose upgrade has been finalized. */
  public static final DataFormat LATEST = values()[values().length - 1];

  /**
   * Returns the format with a stored number.
   *
   * @throws UnsupportedFormatException if this version does not know it
   */
  public static DataFormat of(int number) {
    if (number < ORIGINAL.number() || number > LATEST.number()) {
      UnsupportedFormatException.check("The deployment", number, LATEST.number());
    }
    return values()[number - 1];
  }

  @SuppressWarnings("EnumOrdinal") // Constants are only ever appended.
  public int number() {
    return ordinal() + 1;
  }

  public boolean includes(DataFormat other) {
    return compareTo(other) >= 0;
  }
}
