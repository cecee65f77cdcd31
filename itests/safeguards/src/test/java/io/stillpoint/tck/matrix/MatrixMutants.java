package io.stillpoint.tck.matrix;

import io.stillpoint.tck.mutant.Mutant;
import java.util.ArrayList;
import java.util.List;

/**
 * Backend mutants for the matrix. Each removes one safety mechanism, or pauses or fails at a chosen
 * point.
 */
// Edits are fragments of lines, which text blocks would not make clearer.
@SuppressWarnings("StringConcatToTextBlock")
public final class MatrixMutants {

  /** The version of the migration that {@link #nextRelease} adds. */
  static final int ADDED_MIGRATION = 99;

  private static final String PAUSE =
      "      System.out.println(\"paused\");\n"
          + "      while (connection != null) {\n"
          + "        java.util.concurrent.locks.LockSupport.park();\n"
          + "      }\n";

  private MatrixMutants() {}

  /** Returns every mutant of this class, so that the build can check that they still apply. */
  public static List<Mutant> all() {
    List<Mutant> all =
        new ArrayList<>(
            List.of(
                noSourceLock(),
                noOwnerLock(),
                noEligibilityCheck(),
                noSkipLocked(),
                clientClock(),
                noMigrationLock(),
                pauseBeforePart5(),
                pauseBeforeCommit(),
                pauseInMigration(),
                defaultIsolation(null)));
    all.addAll(GenericStoreRows.mutants());
    for (Store store : Store.sql()) {
      all.addAll(
          List.of(
              noRevisionCheck(store),
              noTableRevisionCheck(store),
              noSourceCheck(store),
              noActiveIntentCheck(store),
              noTokenCheck(store),
              noReplacedTokenCheck(store),
              noCompletionFence(store),
              noEpochCheck(store),
              failInMigration(store)));
    }
    return all;
  }

  private static Mutant sqlite(String name) {
    return Mutant.of(name, null, null);
  }

  private static Mutant postgres(String name) {
    return Mutant.ofPostgres(name, null, null);
  }

  /** Names a mechanism that a row bypasses with plain SQL. The mutant has no edits. */
  static Mutant bypassed(String name) {
    return sqlite(name);
  }

  static Mutant noRevisionCheck(Store store) {
    String name = "the revision check";
    return store == Store.SQLITE
        ? sqlite(name)
            .edit(
                "coordination/SqliteKeyValueStore.java",
                "if (revision != expected ||",
                "if (revision < 0 ||")
        : postgres(name)
            .edit(
                "coordination/PostgresKeyValueStore.java",
                "\" WHERE collection = ? AND key = ? AND revision = ?\";\n\n"
                    + "  private static final String DELETE",
                "\" WHERE collection = ? AND key = ? AND revision > ? - 1000000\";\n\n"
                    + "  private static final String DELETE");
  }

  /** Removes the revision check that fences a swap's target table. */
  static Mutant noTableRevisionCheck(Store store) {
    String name = "the table revision check";
    return store == Store.SQLITE
        ? sqlite(name)
            .edit(
                "storage/SqliteStorage.java",
                "if (stale != null) {\n      return TableOperations.Result.rejected(stale.exception());",
                "if (catalog.current(planned.table()) == null) {\n      return TableOperations.Result.rejected(stale.exception());")
            .edit(
                "storage/TableOperations.java",
                "row.table().altered(expected,",
                "row.table().altered(row.table().revision(),")
        : postgres(name)
            .edit(
                "catalog/Fence.java",
                "&& revision == expected.revision()",
                "&& revision >= expected.revision()")
            .edit(
                "catalog/TableDdl.java",
                "table.altered(expected,",
                "table.altered(table.revision(),");
  }

  static Mutant noSourceCheck(Store store) {
    String name = "the source revision check";
    return store == Store.SQLITE
        ? sqlite(name)
            .edit(
                "coordination/SqlitePublications.java",
                "if (current != source.revision()) {",
                "if (current < -1) {")
        : postgres(name)
            .edit(
                "coordination/SourceLocks.java",
                "if (revision != source.revision()) {",
                "if (revision < 0) {");
  }

  static Mutant noSourceLock() {
    return postgres("FOR SHARE of the sources")
        .edit("coordination/SourceLocks.java", " FOR SHARE OF r", "");
  }

  static Mutant noActiveIntentCheck(Store store) {
    String name = "the active intent check and its unique index";
    return store == Store.SQLITE
        ? sqlite(name)
            .edit("coordination/SqliteIntents.java", "holder.isPresent()", "false")
            .edit(
                "database/Migrations.java",
                "CREATE UNIQUE INDEX one_active_intent",
                "CREATE INDEX one_active_intent")
        : postgres(name)
            .edit(
                "database/Migrations.java",
                "CREATE UNIQUE INDEX one_active_intent",
                "CREATE INDEX one_active_intent");
  }

  static Mutant noOwnerLock() {
    return postgres("the owner row lock")
        .edit("coordination/FencingTokens.java", "\" FOR NO KEY UPDATE\"", "\"\"");
  }

  static Mutant noTokenCheck(Store store) {
    String name = "the token check";
    return store == Store.SQLITE
        ? sqlite(name)
            .edit(
                "coordination/SqliteOwnership.java",
                "if (!FencingTokens.isCurrent(connection, token)) {",
                "if (value == null) {")
        : postgres(name)
            .edit(
                "coordination/FencingTokens.java",
                "\" FROM owners WHERE resource = ? AND token = ? AND epoch = \" + EPOCH",
                "\" FROM owners WHERE resource = ? AND ? <> '' AND epoch = \" + EPOCH");
  }

  static Mutant noReplacedTokenCheck(Store store) {
    String name = "the token check on takeover";
    return store == Store.SQLITE
        ? sqlite(name)
            .edit(
                "coordination/SqliteOwnership.java",
                "if (!current.equals(Optional.ofNullable(replaced))) {",
                "if (replaced == null && current.isPresent()) {")
        : postgres(name)
            .edit(
                "coordination/PostgresOwnership.java",
                "WHERE resource = ? AND token = ? AND owner = ? AND epoch = ? AND generation = ?",
                "WHERE resource = ? AND (? <> '' OR owner = ? OR epoch = ? OR generation = ?)");
  }

  static Mutant noEligibilityCheck() {
    return postgres("SKIP LOCKED and the eligibility recheck")
        .edit(
            "coordination/PostgresJobs.java",
            " FOR UPDATE SKIP LOCKED) AND \"\n          + ELIGIBLE",
            ")\"");
  }

  static Mutant noCompletionFence(Store store) {
    String name = "the token check on completion";
    return store == Store.SQLITE
        ? sqlite(name)
            .edit(
                "coordination/SqliteJobs.java",
                "    if (!FencingTokens.isCurrent(connection, token)) {\n      return JobSql",
                "    if (token == null) {\n      return JobSql")
        : postgres(name)
            .edit(
                "coordination/PostgresJobs.java",
                "\", result = ?\" + WHERE_TOKEN_IS_CURRENT;",
                "\", result = ? WHERE id = ? AND ? <> ''\";");
  }

  static Mutant noEpochCheck(Store store) {
    String name = "the epoch check";
    return store == Store.SQLITE
        ? sqlite(name)
            .edit(
                "coordination/FencingTokens.java",
                "token.epoch() == EpochSql.current(connection).number()",
                "token.epoch() > 0")
        : postgres(name)
            .edit(
                "coordination/FencingTokens.java",
                "\" FROM owners WHERE resource = ? AND token = ? AND epoch = \" + EPOCH",
                "\" FROM owners WHERE resource = ? AND token = ?\"");
  }

  /** Makes a claim wait for other claims and then recheck eligibility, so it may lose the race. */
  static Mutant noSkipLocked() {
    return postgres("SKIP LOCKED")
        .edit("coordination/PostgresJobs.java", " FOR UPDATE SKIP LOCKED) AND \"", ") AND \"");
  }

  /** Simulates leases based on client clocks, offset by {@code -Dstillpoint.tck.shift} seconds. */
  static Mutant clientClock() {
    return postgres("the database's clock for leases")
        .edit(
            "coordination/PostgresJobs.java",
            "static final String NOW = \"clock_timestamp()\";",
            "static final String NOW =\n"
                + "      \"(clock_timestamp() + interval '\"\n"
                + "          + Long.getLong(\"stillpoint.tck.shift\", 0)\n"
                + "          + \" s')\";");
  }

  /**
   * Makes sessions use the database's default isolation level.
   *
   * @param removed another mutant to combine with, or null
   */
  static Mutant defaultIsolation(Mutant removed) {
    return (removed == null ? postgres("READ COMMITTED in every session") : removed)
        .edit(
            "database/ConnectionFactory.java",
            "'read committed'",
            "current_setting('default_transaction_isolation')");
  }

  static Mutant noMigrationLock() {
    return postgres("the migration lock")
        .edit("database/Migrations.java", ") { lock(connection, address);", ") {");
  }

  /** Prints {@code paused} and blocks after inserting four parts of a publication. */
  static Mutant pauseBeforePart5() {
    return sqlite("pause at part 5")
        .edit(
            "coordination/SqlitePublications.java",
            "i++) {",
            "i++) { if (i == 4) {\n" + PAUSE + "      }\n");
  }

  /** Prints {@code paused} and blocks before committing a complete publication. */
  static Mutant pauseBeforeCommit() {
    return sqlite("pause before the commit")
        .edit(
            "coordination/SqlitePublications.java",
            "return new PublishResult.Created(",
            PAUSE + "return new PublishResult.Created(");
  }

  /** Adds a migration that creates the tables {@code added_a} and {@code added_b}. */
  static Mutant nextRelease(Store store) {
    return (store == Store.SQLITE ? sqlite("next release") : postgres("next release"))
        .edit(
            "database/Migrations.java",
            "INITIAL_SCHEMA));",
            "INITIAL_SCHEMA), new Migration("
                + ADDED_MIGRATION
                + ", List.of(\"CREATE TABLE added_a (n int)\", \"CREATE TABLE added_b (n int)\")));");
  }

  /** Prints {@code paused} and blocks before recording the added migration. */
  static Mutant pauseInMigration() {
    return nextRelease(Store.SQLITE)
        .edit(
            "database/Migrations.java",
            "          record(connection, migration.version());\n",
            "          if (migration.version() == "
                + ADDED_MIGRATION
                + ") {\n"
                + PAUSE
                + "          }\n"
                + "          record(connection, migration.version());\n");
  }

  /** Prints {@code fails} and throws before recording the added migration. */
  static Mutant failInMigration(Store store) {
    String fails =
        "          if (migration.version() == %d) {\n"
            + "            System.out.println(\"fails\");\n"
            + "            throw new SQLException(\"injected\");\n"
            + "          }\n";
    String recordsSqlite = "          record(connection, migration.version());\n";
    String recordsPostgres = "          statement.execute(\"INSERT INTO migrations VALUES (\"";
    String records = store == Store.SQLITE ? recordsSqlite : recordsPostgres;
    return nextRelease(store)
        .edit("database/Migrations.java", records, fails.formatted(ADDED_MIGRATION) + records);
  }
}
