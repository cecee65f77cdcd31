package io.stillpoint.engine.testing;

import io.stillpoint.engine.admin.AdminErrors;
import io.stillpoint.engine.admin.Finding;
import io.stillpoint.engine.admin.FindingSource;
import io.stillpoint.engine.admin.RecoveryPlan;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Does for one source what {@code recover} does for all. */
public final class Remedies {
  private Remedies() {}

  /** Returns what a source offers, each as {@code SUBJECT=REMEDY CONSENT}. */
  public static List<String> offered(FindingSource source) {
    return source.findings().stream()
        .flatMap(finding ->
            finding.remedies().stream()
                .map(remedy -> finding.subject() + "=" + remedy.name() + " " + remedy.kind()))
        .toList();
  }

  /** Applies all routine remedies. */
  public static void applyRoutine(FindingSource source) {
    plan(source).steps(Map.of()).forEach(RecoveryPlan.Step::apply);
  }

  /** Applies one remedy, of any kind. Throws AdminException unless it is offered. */
  public static void apply(FindingSource source, String subject, String remedy) {
    step(source, subject, remedy).apply();
  }

  /** Plans one remedy. Throws AdminException unless it is offered. */
  public static RecoveryPlan.Step step(FindingSource source, String subject, String remedy) {
    return plan(source).steps(Map.of(subject, remedy)).stream()
        .filter(step -> step.subject().equals(subject))
        .findFirst()
        .orElseThrow();
  }

  private static RecoveryPlan plan(FindingSource source) {
    List<Finding> findings = AdminErrors.translate("recover", source::findings);
    return new RecoveryPlan(
        List.of(new RecoveryPlan.Section(source.area(), findings, Optional.empty())));
  }
}
