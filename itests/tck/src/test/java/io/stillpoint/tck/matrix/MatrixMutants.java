package io.stillpoint.tck.matrix;

import io.stillpoint.tck.mutant.Mutant;
import java.util.ArrayList;
import java.util.List;

/** Builds of the backends without one mechanism, or that stand still at a place. */
// Edits are fragments of lines, which text blocks would not make clearer.
@SuppressWarnings("StringConcatToTextBlock")
public final class MatrixMutants {

  private static final String STAND =
      "      System.out.println(\"stands\");\n"
          + "      while (connection != null) {\n"
          + "        java.util.concurrent.locks.LockSupport.park();\n"
          + "      }\n";

  private MatrixMutants() {}

  /** Returns every mutant of this class, so that the build can check that they still apply. */
  public static List<Mutant> all() {
    List<Mutant> all =
        new ArrayList<>(
            List.of(
                heldSources(),
                heldOwner(),
                eligibility(),
                skipLocked(),
                databasesClock(),
                migrationsLock(),
                standsAtPart5(),
                standsBeforeCommit(),
                standsInMigration2(),
                isolation(null)));
    for (Store store : Store.values()) {
      all.addAll(
          List.of(
              revision(store),
              tableRevision(store),
              comparedSources(store),
              oneActive(store),
              comparedToken(store),
              replacedToken(store),
              completionsFence(store),
              epoch(store),
              failsInMigration(store)));
    }
    return all;
  }

  private static Mutant sqlite(String name) {
    return Mutant.of(name, null, null);
  }

  private static Mutant postgres(String name) {
    return Mutant.ofPostgres(name, null, null);
  }

  /** What the plain SQL of a row does without; nothing of the backend is changed. */
  static Mutant bypassed(String name) {
    return sqlite(name);
  }

  static Mutant revision(Store store) {
    String name = "the comparison of the revision";
    return store == Store.SQLITE
        ? sqlite(name)
            .edit(
                "coordination/SqliteRevisions.java",
                "if (revision != expected ||",
                "if (revision < 0 ||")
        : postgres(name)
            .edit(
                "coordination/PostgresRevisions.java",
                "\" WHERE collection = ? AND key = ? AND revision = ?\";\n\n"
                    + "  private static final String DELETE",
                "\" WHERE collection = ? AND key = ? AND revision > ? - 1000000\";\n\n"
                    + "  private static final String DELETE");
  }

  /** For the copy that a swap fills. */
  static Mutant tableRevision(Store store) {
    String name = "the comparison of the table's revision";
    return store == Store.SQLITE
        ? sqlite(name)
            .edit(
                "storage/SqliteStorage.java",
                "if (stale != null) {\n      return Tables.Answer.refused(stale.exception());",
                "if (row == null) {\n      return Tables.Answer.refused(stale.exception());")
            .edit(
                "storage/Tables.java",
                "row.table().altered(expected,",
                "row.table().altered(row.table().revision(),")
        : postgres(name)
            .edit(
                "storage/Fence.java",
                "&& revision == planned.revision()",
                "&& revision >= planned.revision()")
            .edit(
                "storage/Tables.java",
                "table.altered(expected,",
                "table.altered(table.revision(),");
  }

  static Mutant comparedSources(Store store) {
    String name = "the comparison of the sources";
    return store == Store.SQLITE
        ? sqlite(name)
            .edit(
                "coordination/SqlitePublications.java",
                "if (current != source.revision()) {",
                "if (current < -1) {")
        : postgres(name)
            .edit(
                "coordination/HeldSources.java",
                "if (revision != source.revision()) {",
                "if (revision < 0) {");
  }

  static Mutant heldSources() {
    return postgres("FOR SHARE of the sources")
        .edit("coordination/HeldSources.java", " FOR SHARE OF r", "");
  }

  static Mutant oneActive(Store store) {
    String name = "the unique index of active intents, and the look for one";
    return store == Store.SQLITE
        ? sqlite(name)
            .edit(
                "coordination/SqliteIntents.java",
                "\" FROM intents WHERE active = 1 AND scope = ?\"",
                "\" FROM intents WHERE active > 1 AND scope = ?\"")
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

  static Mutant heldOwner() {
    return postgres("the lock of the owner's row while an action is recorded")
        .edit("coordination/Tokens.java", "\" FOR NO KEY UPDATE\"", "\"\"");
  }

  static Mutant comparedToken(Store store) {
    String name = "the comparison of the token";
    return store == Store.SQLITE
        ? sqlite(name)
            .edit(
                "coordination/SqliteOwnership.java",
                "if (!Tokens.holds(connection, token)) {",
                "if (value == null) {")
        : postgres(name)
            .edit(
                "coordination/Tokens.java",
                "\" FROM owners WHERE resource = ? AND token = ? AND epoch = \" + EPOCH",
                "\" FROM owners WHERE resource = ? AND ? <> '' AND epoch = \" + EPOCH");
  }

  static Mutant replacedToken(Store store) {
    String name = "the comparison of the token that is replaced";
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

  static Mutant eligibility() {
    return postgres("SKIP LOCKED and the look at eligibility in the claim's write")
        .edit(
            "coordination/PostgresJobs.java",
            " FOR UPDATE SKIP LOCKED) AND \"\n          + ELIGIBLE",
            ")\"");
  }

  static Mutant completionsFence(Store store) {
    String name = "the fence of the completion";
    return store == Store.SQLITE
        ? sqlite(name)
            .edit(
                "coordination/SqliteJobs.java",
                "    if (!Tokens.holds(connection, token)) {\n      return isCompletedBy",
                "    if (token == null) {\n      return isCompletedBy")
        : postgres(name)
            .edit(
                "coordination/PostgresJobs.java",
                "\", result = ?\" + HELD,",
                "\", result = ? WHERE id = ? AND ? <> ''\",");
  }

  static Mutant epoch(Store store) {
    String name = "the comparison of the epoch";
    return store == Store.SQLITE
        ? sqlite(name)
            .edit(
                "coordination/Tokens.java",
                "token.epoch() == SqliteEpoch.current(connection).number()",
                "token.epoch() > 0")
        : postgres(name)
            .edit(
                "coordination/Tokens.java",
                "\" FROM owners WHERE resource = ? AND token = ? AND epoch = \" + EPOCH",
                "\" FROM owners WHERE resource = ? AND token = ?\"");
  }

  /** The claim that waits for others' and looks at eligibility again: it may lose the race. */
  static Mutant skipLocked() {
    return postgres("SKIP LOCKED")
        .edit("coordination/PostgresJobs.java", " FOR UPDATE SKIP LOCKED) AND \"", ") AND \"");
  }

  /** Leases by the clients' clocks, each of which is wrong as its process is told. */
  static Mutant databasesClock() {
    return postgres("the database's clock for leases")
        .edit(
            "coordination/PostgresJobs.java",
            "private static final String NOW = \"clock_timestamp()\";",
            "private static final String NOW =\n"
                + "      \"(clock_timestamp() + interval '\"\n"
                + "          + Long.getLong(\"stillpoint.tck.shift\", 0)\n"
                + "          + \" s')\";");
  }

  /**
   * Sessions with the isolation that is the database's default.
   *
   * @param removed what they are without as well; null for nothing
   */
  static Mutant isolation(Mutant removed) {
    return (removed == null ? postgres("READ COMMITTED in every session") : removed)
        .edit(
            "database/Sessions.java",
            "'read committed'",
            "current_setting('default_transaction_isolation')");
  }

  static Mutant migrationsLock() {
    return postgres("the advisory lock of migrations")
        .edit("database/Migrations.java", ") { lock(connection, address);", ") {");
  }

  /** Says so, and stands still, in the publication's transaction after four parts. */
  static Mutant standsAtPart5() {
    return sqlite("stands still at part 5")
        .edit(
            "coordination/SqlitePublications.java",
            "      insert.setInt(2, i);\n",
            "      insert.setInt(2, i);\n" + "      if (i == 4) {\n" + STAND + "      }\n");
  }

  /** Says so, and stands still, where the publication is whole and not committed. */
  static Mutant standsBeforeCommit() {
    return sqlite("stands still before the commit")
        .edit(
            "coordination/SqlitePublications.java",
            "    return new PublishResult.Created(publication);\n",
            STAND + "    return new PublishResult.Created(publication);\n");
  }

  /** Says so, and stands still, in the second migration before it is recorded. */
  static Mutant standsInMigration2() {
    return sqlite("stands still in migration 2")
        .edit(
            "database/Migrations.java",
            "          record(connection, migration.version());\n",
            "          if (migration.version() == 2) {\n"
                + STAND
                + "          }\n"
                + "          record(connection, migration.version());\n");
  }

  /** Says so, and fails, at the end of a migration before it is recorded. */
  static Mutant failsInMigration(Store store) {
    String fails =
        "          if (migration.version() == %d) {\n"
            + "            System.out.println(\"fails\");\n"
            + "            throw new SQLException(\"injected\");\n"
            + "          }\n";
    String recordsSqlite = "          record(connection, migration.version());\n";
    String recordsPostgres = "          statement.execute(\"INSERT INTO migrations VALUES (\"";
    return store == Store.SQLITE
        ? sqlite("fails in migration 2")
            .edit("database/Migrations.java", recordsSqlite, fails.formatted(2) + recordsSqlite)
        : postgres("fails in migration 3")
            .edit(
                "database/Migrations.java", recordsPostgres, fails.formatted(3) + recordsPostgres);
  }
}
