package io.stillpoint.tck.mutant;

import java.util.List;

/** SQLite mutants that break file ownership and deferred table deletion. */
final class OwnerMutants {
  private static final String DELETIONS = "SqliteFileContractTest$Deletions#";
  private static final String OWNERS = "SqliteFileContractTest$Exclusive#";

  private OwnerMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.of(
                "a table that is DELETING is not found by a second delete",
                DELETIONS + "treatsRepeatedDeleteAsNoOp",
                "DROP-6/again")
            .edit(
                "storage/TableOperations.java",
                "TableRow row = catalog.current(planned.table());\n    if (row == null) {",
                "TableRow row = catalog.current(planned.table());\n"
                    + "    if (row == null || row.table().state() == TableState.DELETING) {"),
        Mutant.of(
                "a second owner in another class loader",
                OWNERS + "rejectsSecondClassLoader",
                "DDB-12/one-loader")
            .edit(
                "database/FileOwnership.java",
                "if (process.putIfAbsent(guard, \"owned\") != null) {",
                "if (guard.isEmpty()) {")
            .edit(
                "database/FileOwnership.java",
                "FileLock lock = channel.tryLock();",
                "FileLock lock = channel.tryLock(System.nanoTime() & Long.MAX_VALUE, 1, false);"),
        Mutant.of(
                "rejected class loader releases the owner's lock",
                OWNERS + "keepsLockAfterRejectingClassLoader",
                "DDB-12/stays-owned")
            .edit(
                "database/FileOwnership.java",
                "if (process.putIfAbsent(guard, \"owned\") != null) {",
                "if (guard.isEmpty()) {"),
        Mutant.of(
                "a second owner in another process",
                OWNERS + "rejectsOpenFromSecondProcess",
                "DDB-12/one-process")
            .edit(
                "database/FileOwnership.java",
                "FileLock lock = channel.tryLock();",
                "FileLock lock = channel.tryLock(System.nanoTime() & Long.MAX_VALUE, 1, false);"));
  }
}
