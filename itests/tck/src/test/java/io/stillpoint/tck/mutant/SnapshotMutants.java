package io.stillpoint.tck.mutant;

import java.util.List;

/**
 * Broken snapshots: the source's own mutants that apply to SQLite (reference: the testing part of
 * the snapshot engine's description), and ours.
 */
final class SnapshotMutants {
  private static final String FILE = "SqliteFileSnapshotTest$";
  private static final String INSTANT = FILE + "OneInstant#isolatesItemsFromLaterWrites";
  private static final String ALTERED =
      FILE + "PausedOpens#staysConsistentWhenPausedAfterDefinition";
  private static final String PAGES = "snapshot/SqlitePageReader.java";
  private static final String LAST = "last = page.last();";
  private static final String READ = "return reader.run(what, query);";
  private static final String OWN_TRANSACTION =
      "return reader.run(what, c -> { c.rollback(); c.execute(\"BEGIN\"); return query.run(c); });";

  private SnapshotMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.of("a transaction of its own for each page", INSTANT, "CONF-1/version")
            .edit("snapshot/FileReadView.java", READ, OWN_TRANSACTION),
        Mutant.of(
                "the same, met by a deletion",
                FILE + "Endings#endsAsDeclaredOnTableDelete",
                "CONF-6/delete")
            .edit("snapshot/FileReadView.java", READ, OWN_TRANSACTION),
        Mutant.of("OFFSET pages, each of its own instant", INSTANT, "CONF-1/version")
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
                "  private String sql(boolean begun) {",
                """
                  private static int pages;
                  private static int offset(Order.Place after) {
                    pages = after == null ? 0 : pages + 1;
                    return pages * 50;
                  }
                  private String sql(boolean begun) {
                """),
        Mutant.of("one page that is the whole table", INSTANT, "CONF-1/paged")
            .edit(
                PAGES,
                "pages.read(connection, last, bounds)",
                "pages.read(connection, last, new PageBounds(1 << 30, Long.MAX_VALUE))"),
        Mutant.of("every page is read by the first fetch", INSTANT, "CONF-1/read-after-writes")
            .edit(
                PAGES,
                LAST,
                "while (page.more()) {\n"
                    + "      Pages.Page some = page;\n"
                    + "      page = instant.fetch(table, c -> pages.read(c, some.last(),"
                    + " bounds));\n"
                    + "      some.entries().addAll(page.entries());\n"
                    + "      page = new Pages.Page(some.entries(), page.last(), page.more());\n"
                    + "    }\n"
                    + "    "
                    + LAST),
        Mutant.of("the first page is fetched twice", INSTANT, "CONF-1/no-duplicate")
            .edit(
                PAGES,
                LAST,
                "if (last == null) {\n"
                    + "      page.entries().addAll(instant.fetch(table, c -> pages.read(c, null,"
                    + " bounds)).entries());\n"
                    + "    }\n"
                    + "    "
                    + LAST),
        Mutant.of(
                "k >= in the keyset", FILE + "KeyShapes#streamsStringHashKeys", "CONF-3/each-once")
            .edit(
                "snapshot/PageOrder.java",
                "return begun ? \"k > ?\" : \"k >= ?\";",
                "return \"k >= ?\";"),
        Mutant.of(
                "the same, met by binary ranges",
                FILE + "KeyShapes#streamsBinaryRangeKeys",
                "CONF-3/each-once")
            .edit(
                "snapshot/PageOrder.java",
                "return begun ? \"k > ?\" : \"k >= ?\";",
                "return \"k >= ?\";"),
        Mutant.of(
                "rowid >= in the keyset",
                FILE + "KeyShapes#streamsBinaryRangeKeys",
                "CONF-3/any-order")
            .edit("snapshot/PageOrder.java", "return \"rowid > ?\";", "return \"rowid >= ?\";"),
        Mutant.of(
                "a page ends one entry early",
                FILE + "KeyShapes#streamsBinaryHashKeys",
                "CONF-3/all-items")
            .edit(
                "snapshot/PageQuery.java",
                "return new Page(entries, last, true);",
                "return new Page(entries, new Order.Place(Bytes.wrap(Rows.bytes(rows, 2)),"
                    + " rows.getLong(1)), true);"),
        Mutant.of("a stream without an end", INSTANT, "CONF-4/drain-deadline")
            .edit(
                PAGES,
                LAST,
                "if (!page.more()) {\n      page = new Pages.Page(page.entries(), null, true);\n"
                    + "    }\n    "
                    + LAST),
        Mutant.of(
                "rows as they lie, called ordered",
                FILE + "KeyShapes#streamsNumberRangeKeys",
                "SNAP-5/order")
            .edit(
                "snapshot/SqliteSnapshot.java",
                "!anyOrder && isKeyOrdered(space, relation)",
                "space != Spaces.ITEMS"),
        Mutant.of("the same, in the midst of writes", INSTANT, "SNAP-5/strict")
            .edit(
                "snapshot/SqliteSnapshot.java",
                "!anyOrder && isKeyOrdered(space, relation)",
                "space != Spaces.ITEMS"),
        Mutant.of(
                "ordered rows, called unordered",
                FILE + "KeyShapes#streamsStringRangeKeys",
                "SNAP-5/declared")
            .edit("snapshot/SqliteSnapshots.java", "row, keyOrdered,", "row, false,"),
        Mutant.of("definition in a transaction of its own", ALTERED, "CONF-2/second-write")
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
                "settle(TableRow row) {",
                "settle(TableRow row) {"
                    + "reader.run(\"x\", c -> { c.rollback(); c.execute(\"BEGIN\"); return null; });"),
        Mutant.of(
                "definition read anew after the items' instant",
                ALTERED,
                "CONF-2/index-without-write")
            .edit(
                "snapshot/SqliteSnapshots.java",
                "row, keyOrdered,",
                "current.get().read(c -> TableRow.find(c, account, name),"
                    + " io.stillpoint.api.storage.Deadline.after(java.time.Duration.ofSeconds(9))), keyOrdered,"),
        Mutant.of("a pause before the instant", ALTERED, "CONF-2/second-write")
            .edit(
                "hooks/SqliteHooks.java",
                "TableRow row = instant.find(account, name);",
                "hooks.reached(PausePoint.AFTER_DEFINITION);\n"
                    + "      TableRow row = instant.find(account, name);"),
        Mutant.of("an open that holds writers up", ALTERED, "CONF-2/resumed-by")
            .edit(
                "snapshot/StandardReadViewFactory.java",
                "return run(new FileInstant(reader), reader, open);",
                "return database.change(c -> run(new FileInstant(reader), reader, open),"
                    + " Deadline.after(COPY_BOUND));"),
        Mutant.of(
                "a description with settings left blank",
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
                "Object turn = database.change(c -> 0, Deadline.after(COPY_BOUND));\n"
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
