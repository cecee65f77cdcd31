package io.stillpoint.tck.mutant;

import java.util.List;

/** SQLite mutants that break snapshot isolation, pagination and ordering. */
final class SnapshotMutants {
  private static final String FILE = "SqliteFileSnapshotTest$";
  private static final String ISOLATION = FILE + "Isolation#isolatesItemsFromLaterWrites";
  private static final String ALTERED =
      FILE + "PausedOpens#staysConsistentWhenPausedAfterDefinition";
  private static final String PAGES = "snapshot/SqlitePageReader.java";
  private static final String LAST = "last = page.last();";
  private static final String READ = "return reader.run(subject, query);";
  private static final String OWN_TRANSACTION =
      "return reader.run(subject, c -> { c.rollback(); c.execute(\"BEGIN\"); return query.run(c); });";

  private SnapshotMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.of("each page uses a new transaction", ISOLATION, "CONF-1/version")
            .edit("snapshot/FileReadView.java", READ, OWN_TRANSACTION),
        Mutant.of(
                "each page uses a new transaction, during a table delete",
                FILE + "Interruptions#endsAsDeclaredOnTableDelete",
                "CONF-6/delete")
            .edit("snapshot/FileReadView.java", READ, OWN_TRANSACTION),
        Mutant.of("OFFSET pagination across transactions", ISOLATION, "CONF-1/version")
            .edit("snapshot/FileReadView.java", READ, OWN_TRANSACTION)
            .edit(
                "snapshot/PageQuery.java",
                "order.bind(select, 1, relation, after);",
                "order.bind(select, 1, relation, null);")
            .edit(
                "snapshot/PageQuery.java",
                "connection.prepare(sql(after != null));",
                "connection.prepare(sql(false) + \" OFFSET \" + offset(after));")
            .edit(
                "snapshot/PageQuery.java",
                "  private String sql(boolean resuming) {",
                """
                  private static int pages;
                  private static int offset(PageOrder.Position after) {
                    pages = after == null ? 0 : pages + 1;
                    return pages * 50;
                  }
                  private String sql(boolean resuming) {
                """),
        Mutant.of("whole table read as one page", ISOLATION, "CONF-1/paged")
            .edit(
                PAGES,
                "query.read(connection, last, bounds)",
                "query.read(connection, last, new PageBounds(1 << 30, Long.MAX_VALUE))"),
        Mutant.of("every page is read by the first fetch", ISOLATION, "CONF-1/read-after-writes")
            .edit(
                PAGES,
                LAST,
                "while (page.more()) {\n"
                    + "      PageQuery.Page some = page;\n"
                    + "      page = view.fetch(table, c -> query.read(c, some.last(),"
                    + " bounds));\n"
                    + "      some.entries().addAll(page.entries());\n"
                    + "      page = new PageQuery.Page(some.entries(), page.last(), page.more());\n"
                    + "    }\n"
                    + "    "
                    + LAST),
        Mutant.of("the first page is fetched twice", ISOLATION, "CONF-1/no-duplicate")
            .edit(
                PAGES,
                LAST,
                "if (last == null) {\n"
                    + "      page.entries().addAll(view.fetch(table, c -> query.read(c, null,"
                    + " bounds)).entries());\n"
                    + "    }\n"
                    + "    "
                    + LAST),
        Mutant.of("k >= in the keyset", FILE + "KeyOrder#streamsStringHashKeys", "CONF-3/each-once")
            .edit(
                "snapshot/PageOrder.java",
                "return resuming ? \"k > ?\" : \"k >= ?\";",
                "return \"k >= ?\";"),
        Mutant.of(
                "k >= in the keyset, with binary sort keys",
                FILE + "KeyOrder#streamsBinaryRangeKeys",
                "CONF-3/each-once")
            .edit(
                "snapshot/PageOrder.java",
                "return resuming ? \"k > ?\" : \"k >= ?\";",
                "return \"k >= ?\";"),
        Mutant.of(
                "rowid >= in the keyset",
                FILE + "KeyOrder#streamsBinaryRangeKeys",
                "CONF-3/any-order")
            .edit("snapshot/PageOrder.java", "return \"rowid > ?\";", "return \"rowid >= ?\";"),
        Mutant.of(
                "entry skipped between pages",
                FILE + "KeyOrder#streamsBinaryHashKeys",
                "CONF-3/all-items")
            .edit(
                "snapshot/PageQuery.java",
                "return new Page(entries, last, true);",
                "return new Page(entries, new PageOrder.Position(Bytes.wrap(Rows.bytes(rows, 2)),"
                    + " rows.getLong(1)), true);"),
        Mutant.of("stream never ends", ISOLATION, "CONF-4/drain-deadline")
            .edit(
                PAGES,
                LAST,
                "if (!page.more()) {\n      page = new PageQuery.Page(page.entries(), null, true);\n"
                    + "    }\n    "
                    + LAST),
        Mutant.of(
                "rowid order reported as key order",
                FILE + "KeyOrder#streamsNumberRangeKeys",
                "SNAP-5/order")
            .edit(
                "snapshot/SqliteSnapshot.java",
                "!anyOrder && isKeyOrdered(space, relation)",
                "space != Spaces.ITEMS"),
        Mutant.of("rowid order reported as key order, during writes", ISOLATION, "SNAP-5/strict")
            .edit(
                "snapshot/SqliteSnapshot.java",
                "!anyOrder && isKeyOrdered(space, relation)",
                "space != Spaces.ITEMS"),
        Mutant.of(
                "key order reported as unordered",
                FILE + "KeyOrder#streamsStringRangeKeys",
                "SNAP-5/declared")
            .edit("snapshot/SqliteSnapshots.java", "row, keyOrdered,", "row, false,"),
        Mutant.of("definition read in a separate transaction", ALTERED, "CONF-2/second-write")
            .edit(
                "snapshot/FileReadView.java",
                "return TableRow.find(connection, account, name);",
                """
                TableRow row = TableRow.find(connection, account, name);
                connection.rollback();
                connection.execute("BEGIN");
                return row;
                """),
        Mutant.of(
                "items in a later transaction than the definition",
                FILE + "PausedOpens#staysConsistentWhenPausedBeforeItems",
                "CONF-2/second-write")
            .edit(
                "snapshot/FileReadView.java",
                "capture(TableRow row) {",
                "capture(TableRow row) {"
                    + "reader.run(\"x\", c -> { c.rollback(); c.execute(\"BEGIN\"); return null; });"),
        Mutant.of(
                "definition reread after the snapshot is taken",
                ALTERED,
                "CONF-2/index-without-write")
            .edit(
                "snapshot/SqliteSnapshots.java",
                "row, keyOrdered,",
                "current.get().read(c -> TableRow.find(c, account, name),"
                    + " io.stillpoint.api.storage.Deadline.after(java.time.Duration.ofSeconds(9))), keyOrdered,"),
        Mutant.of("hook pauses before the snapshot is taken", ALTERED, "CONF-2/second-write")
            .edit(
                "hooks/SqliteHooks.java",
                "TableRow row = view.find(account, name);",
                "hooks.reached(PausePoint.AFTER_DEFINITION);\n"
                    + "      TableRow row = view.find(account, name);"),
        Mutant.of("open blocks writers", ALTERED, "CONF-2/resumed-by")
            .edit(
                "snapshot/StandardReadViewFactory.java",
                "return run(new FileReadView(reader), reader, callback);",
                "return database.write(c -> run(new FileReadView(reader), reader, callback),"
                    + " deadline);"),
        Mutant.of(
                "definition has the wrong billing mode",
                FILE + "Descriptions#reportsDefinitionFromCatalog",
                "CONF-3/description")
            .edit(
                "snapshot/SqliteSnapshot.java",
                "super(row.table(),",
                withAlteredDocument("PROVISIONED", "PAY_PER_REQUEST")),
        Mutant.of(
                "an index that is being deleted is described",
                FILE + "Descriptions#omitsOnlyDeletingIndexes",
                "SNAP-4/index-states")
            .edit(
                "snapshot/SqliteSnapshot.java",
                "super(row.table(),",
                withAlteredDocument("DELETING", "ACTIVE")),
        Mutant.of(
                "an index that is being built is left out",
                FILE + "Descriptions#omitsOnlyDeletingIndexes",
                "SNAP-4/index-states")
            .edit(
                "snapshot/SqliteSnapshot.java",
                "super(row.table(),",
                "super(row.table().withSpaces(java.util.Set.of(0, 16, 18)),"),
        Mutant.of(
                "an open that waits for the writer",
                "SqliteSyncTest#opensSnapshotWhileSyncIsBlocked",
                "CONF-2/held-commit")
            .edit(
                "snapshot/StandardReadViewFactory.java",
                "LongReader reader = database.longReaders().open();",
                "Object turn = database.write(c -> 0, deadline);\n"
                    + "    LongReader reader = database.longReaders().open();"));
  }

  /**
   * Returns the start of a super call that reports the table with text replaced in its document.
   */
  static String withAlteredDocument(String from, String to) {
    return """
     super(row.table().altered(row.table().revision(),
         io.stillpoint.api.bytes.Bytes.utf8(row.table().document().utf8().replace("%s", "%s")),
         row.table().spaces()),
     """
        .formatted(from, to);
  }
}
