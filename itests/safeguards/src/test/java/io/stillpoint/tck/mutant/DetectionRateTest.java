package io.stillpoint.tck.mutant;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.tck.harness.Contracts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the TCK finds each defect of a vendor's backend in every run, not just in some. */
@Tag("CONF-5")
@Tag("slow")
class DetectionRateTest {
  private static final int RUNS = Integer.getInteger("stillpoint.detectionRuns", 10);

  @TestFactory
  Stream<DynamicTest> findsEachDefectInEveryRun(@TempDir Path folder) {
    return Stream.concat(RocksMutants.all().stream(), ElusiveMutants.all().stream())
        .filter(Mutant::matchesFilter)
        .map(mutant ->
            DynamicTest.dynamicTest(
                mutant.name(), () -> run(mutant, Files.createTempDirectory(folder, "mutant"))));
  }

  private static void run(Mutant mutant, Path folder) throws Exception {
    Assumptions.assumeFalse(
        Contracts.isBusy(),
        "not run: needs -Dstillpoint.tck.sample=false -Dstillpoint.tck.busy=false");
    MutantCompiler.compile(mutant, folder);
    long start = System.nanoTime();
    for (int run = 1; run <= RUNS; run++) {
      MutantRun.Verdict verdict = MutantRun.run(mutant, folder.resolve("classes"));
      Assumptions.assumeFalse(verdict.isSkipped(), verdict::caughtBy);
      assertTrue(
          verdict.isCaughtBy(mutant.id()), "run " + run + " was caught by " + verdict.caughtBy());
    }
    System.out.printf(
        "%s: found in %d of %d runs, %d s%n",
        mutant, RUNS, RUNS, (System.nanoTime() - start) / 1_000_000_000);
  }
}
