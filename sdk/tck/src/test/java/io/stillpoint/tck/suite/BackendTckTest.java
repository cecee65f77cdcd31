package io.stillpoint.tck.suite;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.tck.harness.Contracts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("VEND-4")
class BackendTckTest {
  /**
   * A contract that {@link BackendTck} does not nest would never run, and no report would say so.
   */
  @Test
  void runsAndExplainsEveryContract() throws IOException {
    Set<String> written;
    try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
      written =
          files
              .map(file -> file.getFileName().toString().replace(".java", ""))
              .filter(name -> name.endsWith("Contract") && !name.equals("BundleContract"))
              .collect(Collectors.toSet());
    }
    assertEquals(
        written,
        Stream.of(BackendTck.class.getDeclaredClasses())
            .map(Contracts::name)
            .collect(Collectors.toSet()));
    assertEquals(
        List.of(), written.stream().filter(name -> Contracts.text(name).isEmpty()).toList());
  }

  @Test
  void namesContractsThatProvedNothingInLastLine() {
    TckReport report = new TckReport("Shelf");
    report.recordTestStart();
    report.add(TckReport.Section.PROVED, "ReadContract", "one test");
    report.add(TckReport.Section.NOT_OBSERVED, "ReadContract", "another test");
    report.add(TckReport.Section.NOT_OBSERVED, "CrashContract", "needs Linux");
    assertTrue(
        report.toString().contains("No test failed. Did not run at all: [CrashContract]."),
        report::toString);
  }
}
