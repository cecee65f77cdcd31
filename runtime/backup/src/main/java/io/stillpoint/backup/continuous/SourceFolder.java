package io.stillpoint.backup.continuous;

/**
 * The parts of the folder of a backup or archive, which is {@code ROOT/ACCOUNT/TABLE/ID/}.
 *
 * @param id empty for {@code ROOT/ACCOUNT/TABLE/}, which holds all sources of a table name
 */
public record SourceFolder(String account, String table, String id) {
  /** Splits a folder that a listing of the store has returned, with its final slash. */
  public static SourceFolder parse(String folder) {
    String[] parts = folder.split("/", -1);
    return new SourceFolder(parts[1], parts[2], parts[3]);
  }

  /** Returns {@code ACCOUNT/TABLE}. */
  public String qualifiedTable() {
    return account + "/" + table;
  }
}
