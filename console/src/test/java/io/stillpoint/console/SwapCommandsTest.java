package io.stillpoint.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.ProgressBar;
import io.stillpoint.engine.admin.JobAction;
import io.stillpoint.engine.admin.Progress;
import io.stillpoint.engine.admin.SwapPhase;
import io.stillpoint.engine.admin.SwapPlan;
import io.stillpoint.engine.admin.SwapSummary;
import io.stillpoint.engine.admin.SwapSummary.State;
import io.stillpoint.engine.admin.Swaps;
import io.stillpoint.engine.request.Caller;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the requests and output of the swap commands. */
@Tag("OPS-1")
@Tag("OPS-3")
class SwapCommandsTest {
  private static final SwapSummary MOVING =
      swap(State.MOVING, SwapPhase.COPYING, new Progress(1000, 2000, Duration.ofSeconds(4)));

  private final List<String> requests = new ArrayList<>();

  private static SwapSummary swap(State state, SwapPhase phase, Progress progress) {
    return swap(state, phase, progress, false);
  }

  private static SwapSummary swap(State state, SwapPhase phase, Progress progress, boolean lost) {
    return new SwapSummary(
        "id",
        Caller.DEFAULT_ACCOUNT,
        "Music",
        "local",
        "pg",
        state,
        Optional.ofNullable(phase),
        progress,
        0,
        1000,
        90_000,
        7,
        OptionalLong.of(42),
        1,
        12,
        Instant.EPOCH,
        Instant.EPOCH,
        lost,
        Optional.empty(),
        state == State.CUT_OVER && !lost ? List.of(JobAction.BACK, JobAction.FINISH) : List.of(),
        Optional.empty());
  }

  private static TestShell shell(Map<String, ?> results) {
    return new TestShell(TestShell.stub(Swaps.class, results));
  }

  @Test
  void showsProgressAndNextStep() {
    @SuppressWarnings("unchecked")
    TestShell.Answer await =
        arguments ->
            ((Predicate<SwapSummary>) arguments[2]).test(MOVING)
                ? swap(State.CUT_OVER, null, Progress.NONE)
                : MOVING;
    TestShell shell = shell(Map.of("await", await));
    shell.assertPrints(
        "swap:status Music",
        """
        TABLE SERVED BY STATE PROGRESS COPIED WRITE PAUSE
        Music local moving to pg copying, 50% of 2,000 items, 250 items/s, about 4 s left \
        1,000 items (87.9 KiB) + 7 changes 12 ms

        Run swap:status Music --wait to follow the progress.\
        """);
    shell.assertPrints(
        "swap:status Music --wait",
        """
        The old copy is kept as of cutover. Run swap:finish Music to delete it,
        or swap:back Music to catch it up and move the table back.\
        """);
    shell.assertPrints("swap:status Music --json", "\"done\":1000,\"total\":2000");
    shell.assertPrints("swap:status Music --json", "\"perSecond\":250,\"secondsLeft\":4");
    shell.assertPrints("swap:status Music --wait", "WRITE PAUSE CHANGED SINCE CUTOVER");
    shell.assertPrints("swap:status Music --wait", "12 ms 42");
    shell.assertPrints("swap:status Music --wait --json", "\"state\":\"CUT_OVER\",\"phase\":\"\"");
    shell.assertUsageError("swap:status --wait");
  }

  @Test
  void showsWhatWasCopiedWhenVerificationBegins() {
    SwapSummary verifying = swap(State.MOVING, SwapPhase.VERIFYING, Progress.NONE);
    @SuppressWarnings("unchecked")
    TestShell.Answer await =
        arguments ->
            ((Predicate<SwapSummary>) arguments[2]).test(verifying)
                ? swap(State.CUT_OVER, null, Progress.NONE)
                : verifying;
    List<String> shown = new ArrayList<>();
    ProgressBar.setDisplay((percent, text) -> shown.add(text));
    try {
      shell(Map.of("await", await)).run("swap:status Music --wait");
    } finally {
      ProgressBar.clearDisplay();
    }
    assertEquals(
        List.of("Music moving to pg, verifying. Copied 1,000 items (87.9 KiB) + 7 changes."),
        shown);
  }

  @Test
  void saysWhichOfSeveralTablesItWaitsFor() {
    @SuppressWarnings("unchecked")
    TestShell.Answer await =
        arguments ->
            ((Predicate<SwapSummary>) arguments[2]).test(MOVING)
                ? swap(State.CUT_OVER, null, Progress.NONE)
                : MOVING;
    List<String> shown = new ArrayList<>();
    ProgressBar.setDisplay((percent, text) -> shown.add(text.replaceFirst(" moving.*", "")));
    try {
      shell(Map.of("begin", List.of(MOVING, MOVING), "await", await))
          .assertFails("swap:start Music --to pg --finish");
    } finally {
      ProgressBar.clearDisplay();
    }

    assertEquals(List.of("Music (table 1 of 2)", "Music (table 2 of 2)"), shown);
  }

  /** Returns a shell whose swap reaches a state on "local", and ends once it is finished. */
  private TestShell settlingIn(State state) {
    TestShell.Answer finish =
        arguments -> {
          requests.add("finish " + arguments[1] + " " + arguments[2]);
          return List.of();
        };
    TestShell.Answer await =
        arguments -> swap(requests.isEmpty() ? state : State.ENDED, null, Progress.NONE);
    return shell(Map.of("begin", List.of(MOVING), "await", await, "finish", finish));
  }

  @Test
  void startsWaitsAndFinishes() {
    settlingIn(State.CUT_OVER).assertPrints("swap:start Music --to local --finish", "local ended");
    assertEquals(List.of("finish [Music] false"), requests);
  }

  @Test
  void keepsOldCopyIfSwapWasAbortedOrReversedOrShellHasClosed() {
    settlingIn(State.ENDED).assertFails("swap:start Music --to pg --finish");
    settlingIn(State.CUT_OVER).assertFails("swap:start Music --to pg --finish");
    settlingIn(State.MOVING).assertFails("swap:start Music --to local --finish");
    assertEquals(List.of(), requests);
  }

  @Test
  void keepsOldCopyIfSwapBackBeganWhileWaitingForOtherSwaps() {
    Iterator<State> states = List.of(State.CUT_OVER, State.MOVING).iterator();
    TestShell.Answer await = arguments -> swap(states.next(), null, Progress.NONE);
    shell(Map.of("begin", List.of(MOVING), "await", await))
        .assertFails("swap:start Music --to local --finish");
  }

  @Test
  void suggestsOnlyRecoveryForLostTable() {
    String status =
        shell(Map.of("list", List.of(swap(State.CUT_OVER, null, Progress.NONE, true))))
            .run("swap:status");
    assertTrue(status.contains("recover"), status);
    assertFalse(status.contains("swap:finish") || status.contains("swap:back"), status);
  }

  @Test
  void explainsFinishingState() {
    shell(Map.of("list", List.of(swap(State.FINISHING, SwapPhase.PENDING, Progress.NONE))))
        .assertPrints("swap:status", "finishing: deleting the old copy on pg");
  }

  @Test
  void selectsTablesByNameOrGroup() {
    Map<String, Object> results = new HashMap<>(Map.of("group", List.of("Customers", "Orders")));
    for (String method : List.of("begin", "abort", "back", "finish")) {
      TestShell.Answer recordRequest =
          arguments -> {
            requests.add(
                Stream.of(arguments)
                    .skip(1)
                    .map(String::valueOf)
                    .collect(Collectors.joining(" ", method + " ", "")));
            return List.of(MOVING);
          };
      results.put(method, recordRequest);
    }
    TestShell shell = shell(results);
    shell.run("swap:start Music --to pg --volatile");
    shell.run("swap:start --group shop --to pg");
    shell.run("swap:abort Music");
    shell.run("swap:back --group shop");
    shell.run("swap:finish Music Cities");
    shell.run("swap:finish Music --force");

    assertEquals(
        List.of(
            "begin [Music] pg true",
            "begin [Customers, Orders] pg false",
            "abort [Music]",
            "back [Customers, Orders]",
            "finish [Music, Cities] false",
            "finish [Music] true"),
        requests);
    shell.assertUsageError("swap:start Music");
    shell.assertUsageError("swap:start --to pg");
    shell.assertUsageError("swap:start Music --group shop --to pg");
    shell.assertUsageError("swap:finish");
    shell.assertUsageError("swap:finish Music --group shop");
  }

  @Test
  void dryRunEstimatesTimeAndFailsOnBlockers() {
    String dryRun = "swap:start Music --to pg --dry-run";
    planning(OptionalLong.of(30)).assertPrints(dryRun, "30 30 B 1 s none");
    planning(OptionalLong.empty()).assertPrints(dryRun, "unknown unknown unknown none");
    planning(OptionalLong.empty())
        .assertPrints(
            dryRun + " --json", "\"items\":null,\"bytes\":null,\"estimatedSeconds\":null");
    CommandException blocked = planning(OptionalLong.of(30), "No.").assertFails(dryRun + " --json");
    assertTrue(blocked.output().contains("\"blockers\":[\"No.\"]"), blocked::output);
  }

  /** Returns a shell whose stub fails the test if a swap is started. */
  private static TestShell planning(OptionalLong size, String... blockers) {
    return shell(
        Map.of(
            "plan",
            List.of(
                new SwapPlan(
                    Caller.DEFAULT_ACCOUNT,
                    "Music",
                    "local",
                    "pg",
                    List.of(blockers),
                    size,
                    size))));
  }
}
