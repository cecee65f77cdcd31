package io.stillpoint.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.engine.admin.BackendSummary;
import io.stillpoint.engine.admin.Backends;
import io.stillpoint.engine.admin.Disagreement;
import io.stillpoint.engine.admin.Recovery;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the requests and output of {@code table:recover}. */
@Tag("OPS-1")
class RecoverCommandTest {
  private final List<String> requests = new ArrayList<>();
  private final List<BackendSummary> instances = new ArrayList<>();
  private final TestShell.Answer recordRequest =
      arguments -> requests.add(Stream.of(arguments).skip(1).toList().toString());

  private TestShell shell(Disagreement... found) {
    return new TestShell(
        TestShell.stub(
            Recovery.class,
            Map.of("disagreements", List.of(found), "use", recordRequest, "forget", recordRequest)),
        TestShell.stub(Backends.class, Map.of("list", instances)),
        TestShell.noBundles());
  }

  @Test
  void appliesOnlySafeRemediesByItself() {
    TestShell shell =
        shell(
            new Disagreement("1", "Music", "Moved.", "pg", List.of()),
            new Disagreement("1", "Songs", "Lost.", "", List.of("a remedy")));
    assertEquals(
        "Would serve 'Music' from 'pg'.\nMusic: Moved.\nSongs: Lost.\n  a remedy",
        shell.assertFails("table:recover --dry-run").output());
    assertTrue(
        shell.assertFails("table:recover --json").output().contains("\"remedies\":[\"a remedy\"]"));
    assertEquals(List.of("[Music, pg, false, true]", "[Music, pg, false, false]"), requests);
  }

  @Test
  void failsAndNamesInstanceThatItCouldNotCheck() {
    instances.add(
        new BackendSummary(
            "pg",
            "postgres",
            "",
            BackendSummary.Status.REFUSED,
            Optional.of("A copy."),
            false,
            true,
            "key"));

    String output = shell().assertFails("table:recover --dry-run").output();

    assertTrue(output.contains("'pg' could not be checked"), output);
  }

  @Test
  void passesOnOperatorsDecision() {
    TestShell shell = shell();
    shell.assertPrints("table:recover", "agree with the name registry");
    shell.assertPrints(
        "table:recover Music --use pg --discard-writes", "Now serving 'Music' from 'pg'.");
    shell.assertPrints("table:recover Music --forget --dry-run", "Would forget 'Music'.");
    assertEquals(List.of("[Music, pg, true, false]", "[Music, false, true]"), requests);
    for (String invalid :
        List.of("Music", "--discard-writes", "--use pg", "Music --use pg --forget")) {
      shell.assertUsageError("table:recover " + invalid);
    }
  }
}
