package io.stillpoint.console.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.engine.admin.Progress;
import io.stillpoint.engine.admin.SwapPlan;
import io.stillpoint.engine.admin.SwapSummary;
import io.stillpoint.engine.admin.Swaps;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the commands of swaps ask the engine for, and print of its answers. */
@Tag("OPS-1")
@Tag("OPS-3")
class SwapCommandsTest {
  private static final Progress HALF = new Progress(1000, 2000, Duration.ofSeconds(4));

  private final List<String> asked = new ArrayList<>();
  private final Engine engine = new Engine(new Recorded(), null);

  private static SwapSummary row(String table, String state) {
    return new SwapSummary(
        "id",
        "000000000000",
        table,
        "local",
        "pg",
        state,
        state.equals("SWITCH") ? "LOADING" : "",
        state.equals("SWITCH") ? HALF : Progress.NONE,
        0,
        1000,
        90_000,
        7,
        0,
        1,
        12,
        Instant.EPOCH,
        Instant.EPOCH,
        "");
  }

  /** Writes down what it is asked. */
  private final class Recorded implements Swaps {
    private List<SwapSummary> record(String what, List<String> tables) {
      asked.add(what + " " + tables);
      return tables.stream().map(table -> row(table, "SWITCH")).toList();
    }

    @Override
    public List<String> groups() {
      return List.of("shop");
    }

    @Override
    public List<String> group(String account, String name) {
      return List.of("Customers", "Orders");
    }

    @Override
    public List<SwapPlan> plan(String account, List<String> tables, String to, boolean toVolatile) {
      return tables.stream()
          .map(
              table ->
                  new SwapPlan(
                      table,
                      "local",
                      to,
                      to.equals("pg") ? List.of() : List.of("No."),
                      table.equals("Large") ? OptionalLong.empty() : OptionalLong.of(30),
                      table.equals("Large") ? OptionalLong.empty() : OptionalLong.of(1462)))
          .toList();
    }

    @Override
    public List<SwapSummary> begin(
        String account, List<String> tables, String to, boolean toVolatile) {
      return record("begin " + to + " " + toVolatile, tables);
    }

    @Override
    public List<SwapSummary> list() {
      return List.of(row("Music", "HOLD"));
    }

    @Override
    public SwapSummary await(String account, String table, Predicate<SwapSummary> progress) {
      return row(table, progress.test(row(table, "SWITCH")) ? "HOLD" : "SWITCH");
    }

    @Override
    public List<SwapSummary> abort(String account, List<String> tables) {
      return record("abort", tables);
    }

    @Override
    public List<SwapSummary> back(String account, List<String> tables) {
      return record("back", tables);
    }

    @Override
    public List<SwapSummary> finish(String account, List<String> tables) {
      return record("finish", tables);
    }

    @Override
    public List<SwapSummary> recover(String account, List<String> tables) {
      return record("recover", tables);
    }
  }

  @Test
  void a_swap_shows_how_far_it_is() {
    assertEquals(
        """
        TABLE  ON     OTHER SIDE  STATE   PROGRESS                    COPIED  BYTES  CARRIED  PAUSE MS
        Music  local  pg          SWITCH  LOADING 50% 250/s 4 s left    1000  90000        7        12

        swap:status Music --wait shows how it goes on.\
        """,
        new SwapStatus(engine).status("Music"));
    String held = new SwapStatus(engine).status("Music", "--wait");
    assertTrue(
        held.endsWith(
            "HOLD keeps both sides alike: swap:finish Music ends that, swap:back Music moves the"
                + " table back."),
        held);
    assertTrue(
        new SwapStatus(engine)
            .status("Music", "--json")
            .contains("\"done\":1000,\"total\":2000,\"perSecond\":250,\"secondsLeft\":4,"),
        () -> new SwapStatus(engine).status("Music", "--json"));
    assertThrows(CommandException.class, () -> new SwapStatus(engine).status("--wait"));
  }

  @Test
  void tables_are_named_in_one_way() {
    BackendSwap swap = new BackendSwap(engine);
    swap.swap("Music", "--to", "pg", "--volatile");
    swap.swap("--group", "shop", "--to", "pg");
    new SwapAbort(engine).abort("Music");
    new SwapBack(engine).back("--group", "shop");
    new SwapFinish(engine).finish("Music", "Cities");
    new SwapRecover(engine).recover("Music");
    assertEquals(
        List.of(
            "begin pg true [Music]",
            "begin pg false [Customers, Orders]",
            "abort [Music]",
            "back [Customers, Orders]",
            "finish [Music, Cities]",
            "recover [Music]"),
        asked);
    for (String[] wrong :
        new String[][] {{"Music"}, {"--to", "pg"}, {"Music", "--group", "shop", "--to", "pg"}}) {
      CommandException refused = assertThrows(CommandException.class, () -> swap.swap(wrong));
      assertEquals(CommandException.USAGE, refused.status());
    }
  }

  @Test
  void groups_are_completed() {
    Commands commands = new Commands();
    commands.bindCommand(new SwapBack(engine));
    assertEquals("shop", new Complete(commands, null, engine).complete("swap:back --group "));
  }

  @Test
  void a_dry_run_fails_if_something_is_in_the_way() {
    BackendSwap swap = new BackendSwap(engine);
    String planned = swap.swap("Music", "--to", "pg", "--dry-run");
    assertTrue(planned.matches("(?s).* \\d+ s +nothing"), planned);
    String unmeasured = swap.swap("Large", "--to", "pg", "--dry-run");
    assertTrue(unmeasured.matches("(?s).* \\? +\\? +\\? s +nothing"), unmeasured);
    assertTrue(
        swap.swap("Large", "--to", "pg", "--dry-run", "--json")
            .contains("\"items\":null,\"bytes\":null,\"seconds\":null"));
    CommandException refused =
        assertThrows(
            CommandException.class, () -> swap.swap("Music", "--to", "no", "--dry-run", "--json"));
    assertEquals(CommandException.FAILED, refused.status());
    assertTrue(refused.output().contains("\"refusals\":[\"No.\"]"), refused::output);
    assertEquals(List.of(), asked);
  }
}
