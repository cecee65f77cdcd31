package io.stillpoint.sqlite.tck;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.stillpoint.tck.harness.BackendSource;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.snapshot.HeldCommitContract;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Runs the held-commit contract in a process whose syncs can be blocked, and prints a summary. */
final class HeldCommitProcess {
  static final String PASSED = "1 passed, 0 failed";

  private HeldCommitProcess() {}

  /**
   * Hidden from normal test discovery, because it would be skipped without the preloaded library.
   */
  static class HeldCommits extends HeldCommitContract implements BackendSource {
    @Override
    public BackendUnderTest backend() throws IOException {
      return SqliteUnderTest.file();
    }

    @AfterEach
    void observedEverything() {
      assertEquals(List.of(), unobserved());
    }
  }

  public static void main(String[] arguments) {
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    LauncherFactory.create(
            LauncherConfig.builder()
                .enableLauncherSessionListenerAutoRegistration(false)
                .enableTestExecutionListenerAutoRegistration(false)
                .build())
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(selectClass(HeldCommits.class))
                .build(),
            listener);
    TestExecutionSummary summary = listener.getSummary();
    System.out.println(
        summary.getTestsSucceededCount()
            + " passed, "
            + summary.getTotalFailureCount()
            + " failed"
            + summary.getFailures().stream()
                .map(failure -> ": " + failure.getException().getMessage())
                .collect(Collectors.joining()));
  }
}
