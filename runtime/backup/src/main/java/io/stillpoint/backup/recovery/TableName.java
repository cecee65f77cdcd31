package io.stillpoint.backup.recovery;

import java.util.Comparator;

/** A table name within an account. Several tables may have had it, one after another. */
record TableName(String account, String name) implements Comparable<TableName> {
  private static final Comparator<TableName> ORDER =
      Comparator.comparing(TableName::account).thenComparing(TableName::name);

  /** Returns the name in the folder of a backup or archive, which is ROOT/ACCOUNT/TABLE/ID/. */
  static TableName ofFolder(String folder) {
    String[] parts = folder.split("/", -1);
    return new TableName(parts[1], parts[2]);
  }

  @Override
  public int compareTo(TableName other) {
    return ORDER.compare(this, other);
  }
}
