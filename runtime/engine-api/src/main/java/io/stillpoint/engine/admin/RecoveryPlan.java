package io.stillpoint.engine.admin;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.admin.Finding.Area;
import io.stillpoint.engine.admin.Finding.Remedy;
import io.stillpoint.protocol.error.Throwables;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What all features have found at one time. Immutable.
 *
 * @param sections in the order in which their remedies are applied, without the areas that a
 *     finding {@linkplain Finding#explains explains}
 */
public record RecoveryPlan(List<Section> sections) {
  /** The choice that leaves a finding as it is, even if it has a routine remedy. */
  public static final String SKIP = "skip";

  private static final int CODE_BYTES = 16;

  /**
   * These remedies sign records, which can name any secret or file. Besides, an outdated record may
   * still accept the revoked credential of the remote operator who asks.
   */
  private static final Set<Area> LOCAL_AREAS = Set.of(Area.DECLARATIONS, Area.KEYS);

  /**
   * The answer of one {@link FindingSource}.
   *
   * @param failure why the source could not examine its area, or empty if it could
   */
  public record Section(Area area, List<Finding> findings, Optional<String> failure) {
    public Section {
      findings = List.copyOf(findings);
    }

    /** Asks a source. Blocks. */
    public static Section examine(FindingSource source) {
      try {
        List<Finding> findings =
            new ArrayList<>(AdminErrors.translate("health:check", source::findings));
        findings.sort(Comparator.comparing(Finding::subject));
        return new Section(source.area(), findings, Optional.empty());
      } catch (AdminException | IllegalArgumentException | UncheckedIOException e) {
        // A damaged record in one area must not hide the remedies of the others.
        return new Section(source.area(), List.of(), Optional.of(Throwables.message(e)));
      }
    }
  }

  /** A remedy that is to be applied. */
  public record Step(Area area, String subject, Remedy remedy) {
    /**
     * Returns whether this needs {@link Permission#SERVER_SHELL}. A choice can also take over the
     * databases, functions or backup store of a clone's original.
     */
    public boolean needsServerShell() {
      return LOCAL_AREAS.contains(area)
          || (area != Area.TABLES && remedy.kind() != Remedy.Kind.ROUTINE);
    }

    public boolean discardsWrites() {
      return remedy.kind() == Remedy.Kind.DISCARDS_WRITES;
    }

    /**
     * Applies the remedy. Blocks.
     *
     * @throws AdminException if it fails, or its subject has changed since the plan was made
     */
    public void apply() {
      AdminErrors.translate(
          "recover",
          () -> {
            remedy.action().run();
            return null;
          });
    }
  }

  public RecoveryPlan {
    List<Area> explained =
        sections.stream()
            .flatMap(section -> section.findings().stream())
            .flatMap(finding -> finding.explains().stream())
            .toList();
    sections =
        sections.stream()
            .filter(section -> !explained.contains(section.area()))
            .sorted(Comparator.comparing(Section::area))
            .toList();
  }

  /** Returns the findings of all areas that could be examined. */
  public List<Finding> findings() {
    return sections.stream().flatMap(section -> section.findings().stream()).toList();
  }

  /**
   * Returns the chosen remedies, and the routine ones of all other findings. Apply them in order,
   * and stop at a failure, because a later step may rely on an earlier one.
   *
   * @param choices for each subject, the name of a remedy or {@link #SKIP}
   * @throws AdminException if the plan does not offer one of the choices
   */
  public List<Step> steps(Map<String, String> choices) {
    for (String subject : choices.keySet()) {
      if (findings().stream().noneMatch(finding -> finding.subject().equals(subject))) {
        throw new AdminException(
            "The plan has no finding about " + subject + ". Run recover to see the current plan.");
      }
    }
    List<Step> steps = new ArrayList<>();
    for (Section section : sections) {
      for (Finding finding : section.findings()) {
        select(finding, choices.get(finding.subject()))
            .ifPresent(remedy -> steps.add(new Step(section.area(), finding.subject(), remedy)));
      }
    }
    return steps;
  }

  private static Optional<Remedy> select(Finding finding, @Nullable String choice) {
    if (choice == null) {
      return finding.remedies().stream()
          .filter(remedy -> remedy.kind() == Remedy.Kind.ROUTINE)
          .findFirst();
    }
    Optional<Remedy> chosen =
        finding.remedies().stream().filter(remedy -> remedy.name().equals(choice)).findFirst();
    if (chosen.isEmpty() && !choice.equals(SKIP)) {
      throw new AdminException(
          "The plan does not offer '%s' for %s. %s"
              .formatted(choice, finding.subject(), finding.problem()));
    }
    return chosen;
  }

  /** Any code confirms an empty list, so that a confirmation that has succeeded can be repeated. */
  public static boolean confirms(String code, List<Step> steps) {
    return steps.isEmpty() || code.equals(code(steps));
  }

  /**
   * Checks all steps before the first is applied.
   *
   * @throws AdminException if one may give up writes, and the operator has not allowed that
   */
  public static void requireConsent(List<Step> steps, boolean mayDiscardWrites) {
    for (Step step : steps) {
      if (step.discardsWrites() && !mayDiscardWrites) {
        throw new AdminException(
            "Nothing was applied: %s=%s may give up acknowledged writes. Add --discard-writes to allow that."
                .formatted(step.subject(), step.remedy().name()));
      }
    }
  }

  /**
   * Returns the code that confirms exactly these steps. It is long because an effect may quote a
   * record that an intruder wrote, who must not be able to find a second record with the same code.
   */
  public static String code(List<Step> steps) {
    String digests =
        steps.stream()
            .flatMap(step ->
                Stream.of(
                    step.subject(),
                    step.remedy().name(),
                    step.remedy().kind().name(),
                    step.remedy().effect()))
            .map(part -> Bytes.utf8(part).sha256().hex())
            .collect(Collectors.joining());
    return Bytes.utf8(digests).sha256().slice(0, CODE_BYTES).hex();
  }
}
