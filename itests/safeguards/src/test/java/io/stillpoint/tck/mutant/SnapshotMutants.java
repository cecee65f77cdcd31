package io.stillpoint.tck.mutant;

import java.util.List;

/** SQLite mutants that break snapshot isolation and pagination. */
final class SnapshotMutants {
  private static final String FILE = "SqliteFileContractTest$";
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
        Mutant.of("every page is read by the first fetch", ISOLATION, "CONF-1/read-after-writes")
            .edit(
                PAGES,
                LAST,
                "while (page.more()) {\n"
                    + "      PageQuery.Page some = page;\n"
                    + "      page = view.read(table, c -> query.read(c, some.last(),"
                    + " bounds));\n"
                    + "      steps.afterFetch();\n"
                    + "      some.entries().addAll(page.entries());\n"
                    + "      page = new PageQuery.Page(some.entries(), page.last(), page.more());\n"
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
        Mutant.of("stream never ends", ISOLATION, "CONF-4/drain-deadline")
            .edit(
                PAGES,
                LAST,
                "if (!page.more()) {\n      page = new PageQuery.Page(page.entries(), null, true);\n"
                    + "    }\n    "
                    + LAST),
        Mutant.of("definition read in a separate transaction", ALTERED, "CONF-2/second-write")
            .edit(
                "snapshot/FileReadView.java",
                "return Optional.ofNullable(TableRow.find(connection, account, name));",
                """
                TableRow row = TableRow.find(connection, account, name);
                connection.rollback();
                connection.execute("BEGIN");
                return Optional.ofNullable(row);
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
                "snapshot/SqliteSnapshots.java",
                "TableRow row =",
                "steps.afterDefinitionRead(); TableRow row ="),
        Mutant.of(
                "definition has the wrong billing mode",
                FILE + "Descriptions#reportsDefinitionFromCatalog",
                "CONF-3/description")
            .edit(
                "snapshot/SqliteSnapshot.java",
                "super(row.table(),",
                withAlteredDocument("PROVISIONED", "PAY_PER_REQUEST")));
  }

  /**
   * Returns the start of a super call that reports the table with text replaced in its document.
   */
  private static String withAlteredDocument(String from, String to) {
    return """
    super(row.table().altered(row.table().revision(),
        io.stillpoint.api.bytes.Bytes.utf8(row.table().document().utf8().replace("%s", "%s")),
        row.table().spaces()),
    """
        .formatted(from, to);
  }
}
