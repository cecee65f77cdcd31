package io.stillpoint.tck.verdict;

import io.stillpoint.tck.compatibility.ContractResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** What a vendor sees after a run of the TCK: JUnit's totals, the report and the table's cells. */
record NestedRun(TestExecutionSummary junit, String report, List<ContractResult.Outcome> cells) {
  /**
   * Runs the tests that match a regular expression, with a vendor's defaults.
   *
   * @param properties further system properties for the time of the run
   */
  static NestedRun of(Class<?> tck, String only, Map<String, String> properties, Path results)
      throws IOException {
    Properties original = (Properties) System.getProperties().clone();
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    try {
      System.setProperty("stillpoint.tck.only", only);
      System.setProperty("stillpoint.tck.sample", "false");
      System.setProperty("stillpoint.tck.busy", "false");
      properties.forEach(System::setProperty);
      LauncherFactory.create(
              LauncherConfig.builder()
                  .enableLauncherSessionListenerAutoRegistration(false)
                  .enableTestExecutionListenerAutoRegistration(false)
                  .enablePostDiscoveryFilterAutoRegistration(false)
                  .build())
          .execute(
              LauncherDiscoveryRequestBuilder.request()
                  .selectors(DiscoverySelectors.selectClass(tck))
                  .configurationParameter("stillpoint.tck.results", results.toString())
                  .build(),
              listener);
    } finally {
      System.setProperties(original);
    }
    return new NestedRun(
        listener.getSummary(),
        Files.readString(Path.of("target", "tck-" + tck.getSimpleName() + ".txt")),
        ContractResult.readAll(results).stream().map(ContractResult::outcome).toList());
  }

  String lastLine() {
    return report.lines().reduce("", (earlier, later) -> later);
  }
}
