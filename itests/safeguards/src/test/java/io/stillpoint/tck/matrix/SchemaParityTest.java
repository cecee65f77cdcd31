package io.stillpoint.tck.matrix;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.postgres.TestAddresses;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that the SQLite and PostgreSQL migrations produce the same coordination columns and have
 * no version gaps. The two backends number their migrations independently.
 */
@Tag("COORD-6")
@Tag("ci")
class SchemaParityTest {
  private static final Set<String> TABLES =
      Set.of(
          "revisions",
          "revision_ledger",
          "intents",
          "recovery_epoch",
          "owners",
          "owned_actions",
          "jobs",
          "publications",
          "publication_sources",
          "publication_parts");

  /** Only PostgreSQL needs to detect that a database was replaced under the same name. */
  private static final Set<String> POSTGRES_ONLY = Set.of("recovery_epoch.identity");

  private static final String IN =
      " IN "
          + TABLES.stream()
              .map(table -> "'" + table + "'")
              .collect(Collectors.joining(", ", "(", ")"));

  @TempDir Path folder;

  @Test
  void backendsCreateSameCoordinationColumns() throws Exception {
    Set<String> expected =
        queryFreshDatabase(
            Store.SQLITE,
            "SELECT m.name || '.' || c.name FROM sqlite_schema m JOIN pragma_table_info(m.name) c"
                + " WHERE m.type = 'table' AND m.name"
                + IN);
    assertEquals(
        TABLES,
        expected.stream().map(name -> name.split("\\.", -1)[0]).collect(Collectors.toSet()));
    expected.addAll(POSTGRES_ONLY);
    assertEquals(
        expected,
        queryFreshDatabase(
            Store.POSTGRES,
            "SELECT table_name || '.' || column_name FROM information_schema.columns"
                + " WHERE table_schema = 'stillpoint' AND table_name"
                + IN));
  }

  /** Creates a database, checks its migration versions and returns the rows of a query. */
  private Set<String> queryFreshDatabase(Store store, String sql) throws Exception {
    Row row = new Row("COORD-6", "trees", store, null, Map.of(), run -> {});
    Path storeFolder = folder.resolve(store.name());
    Files.createDirectories(storeFolder);
    Databases databases = new Databases();
    databases.addPostgres(new ScratchServer(TestAddresses.of("postgres"), true));
    try (databases;
        Run run = new Run(row, storeFolder, databases, false)) {
      run.client();
      assertEquals(
          run.query("SELECT count(*) FROM migrations"),
          run.query("SELECT max(version) - min(version) + 1 FROM migrations"),
          "a gap in the versions of " + store.title());
      return lines(run.query(sql));
    }
  }

  private static Set<String> lines(String text) {
    return new TreeSet<>(List.of(text.split("\n", -1)));
  }
}
