package io.stillpoint.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.engine.admin.Snapshots;
import io.stillpoint.engine.admin.Swaps;
import io.stillpoint.engine.admin.Tables;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the candidates that Tab offers. */
@Tag("OPS-1")
class CompletionTest {
  // The Tables stub allows only names(): completion must not read table definitions.
  private final TestShell shell =
      new TestShell(
          TestShell.stub(Tables.class, Map.of("names", List.of("Music", "Movies", "Orders"))),
          TestShell.stub(Swaps.class, Map.of("groups", List.of("shop"))),
          TestShell.stub(Snapshots.class, Map.of("list", List.of(SnapshotCommandsTest.OPEN))));

  @Test
  void completesCommandNames() {
    assertEquals(
        TestShell.COMMANDS.size() - 1, shell.complete("").size(), "all but server:complete");
    assertEquals(List.of("snapshot:close"), shell.complete("  snapshot:c"));
    assertEquals(List.of("help"), shell.complete("snapshot:close 3; hel"));
    assertEquals(List.of(), shell.complete("no"));
  }

  @Test
  void completesArgumentsByLabel() {
    assertEquals(List.of("Movies", "Music"), shell.complete("snapshot:export M"));
    assertEquals(List.of("Movies"), shell.complete("swap:finish Music M"));
    assertEquals(List.of("3"), shell.complete("snapshot:close "));
    assertEquals(List.of(), shell.complete("instance:copy local "), "files are not completed");
    assertEquals(
        List.of("partiql:run", "policy:explain", "poller:status", "poller:wake"),
        shell.complete("help p"));
    assertEquals(List.of(), shell.complete("no:such "));
  }

  @Test
  void completesUnusedOptionsAndTheirValues() {
    assertEquals(List.of("--account", "--help", "--json"), shell.complete("table:describe Music "));
    assertEquals(List.of("--help"), shell.complete("table:describe --account 1 --json -"));
    assertEquals(List.of("shop"), shell.complete("swap:back --group "));
    assertEquals(List.of(), shell.complete("snapshot:export --rate "), "numbers are not completed");
    assertEquals(List.of("Orders"), shell.complete("snapshot:export --rate 5 O"));
  }

  @Test
  void offersNothingWithoutEngine() {
    assertEquals(List.of(), new TestShell().complete("table:describe M"));
  }
}
