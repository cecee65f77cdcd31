package io.stillpoint.backup.recovery;

import io.stillpoint.backup.continuous.SourceFolder;
import io.stillpoint.engine.request.Caller;
import java.util.Comparator;

/** A table name within an account. Several tables may have had it, one after another. */
record TableName(String account, String name) implements Comparable<TableName> {
  private static final Comparator<TableName> ORDER =
      Comparator.comparing(TableName::account).thenComparing(TableName::name);

  /** Returns the name in the folder of a backup or archive. */
  static TableName ofFolder(String folder) {
    SourceFolder parts = SourceFolder.parse(folder);
    return new TableName(parts.account(), parts.table());
  }

  /** Returns the name as an operator gives it, which has no account if that is the default one. */
  String display() {
    return account.equals(Caller.DEFAULT_ACCOUNT) ? name : account + "/" + name;
  }

  @Override
  public int compareTo(TableName other) {
    return ORDER.compare(this, other);
  }
}
