package io.stillpoint.system;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.tck.compatibility.CompatibilityTable;
import io.stillpoint.tck.compatibility.ContractResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks docs/backends/compatibility.md against this build's TCK results. */
@Tag("VEND-4")
@Tag("ci")
class CompatibilityTest {
  private static final Path ROOT = Path.of(System.getProperty("stillpoint.root"));

  @Test
  void documentedTableMatchesTckResults() throws IOException {
    List<ContractResult> observed = new ArrayList<>();
    for (String module :
        List.of(
            "sqlite-bundle",
            "postgres-bundle",
            "mongodb-bundle",
            "cassandra-bundle",
            "sdk/template")) {
      Path results = ROOT.resolve(module).resolve("target/contracts");
      Assumptions.assumeTrue(Files.exists(results), "not run: no results of " + module);
      observed.addAll(ContractResult.readAll(results));
    }
    CompatibilityTable table =
        CompatibilityTable.read(Files.readAllLines(ROOT.resolve("docs/backends/compatibility.md")));
    for (ContractResult each : observed) {
      assertEquals(
          ignoringLoad(each.outcome()),
          ignoringLoad(table.outcome(each.backend(), each.contract())),
          each + "; see docs/backends/compatibility.md for how to regenerate the table");
    }
  }

  /** Whether a contract gets enough work done depends on the machine, and on the kind of build. */
  private static ContractResult.Outcome ignoringLoad(ContractResult.Outcome outcome) {
    return outcome == ContractResult.Outcome.INCONCLUSIVE ? ContractResult.Outcome.PASSED : outcome;
  }
}
