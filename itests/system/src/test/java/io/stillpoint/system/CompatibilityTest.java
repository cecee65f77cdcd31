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

/** docs/backends/compatibility.md says what the contract tests of this build saw. */
@Tag("VEND-4")
class CompatibilityTest {
  private static final Path ROOT = Path.of(System.getProperty("stillpoint.root"));

  @Test
  void theTableSaysWhatTheContractTestsSaw() throws IOException {
    List<ContractResult> seen = new ArrayList<>();
    for (String module : List.of("itests/tck", "itests/vendor")) {
      Path results = ROOT.resolve(module).resolve("target/contracts");
      Assumptions.assumeTrue(Files.exists(results), "not run: no results of " + module);
      seen.addAll(ContractResult.readAll(results));
    }
    CompatibilityTable table =
        CompatibilityTable.read(Files.readAllLines(ROOT.resolve("docs/backends/compatibility.md")));
    for (ContractResult each : seen) {
      assertEquals(
          each.outcome(),
          table.outcome(each.backend(), each.contract()),
          each + "; docs/backends/compatibility.md says how its table is written anew");
    }
  }
}
