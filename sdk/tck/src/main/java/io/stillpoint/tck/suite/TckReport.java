package io.stillpoint.tck.suite;

import io.stillpoint.tck.harness.Contracts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a run of the TCK proved about a backend, and what it could not observe. Thread-safe. */
final class TckReport {
  /** The parts of the report, in order. */
  enum Section {
    PROVED("Proved, as far as these tests reach"),
    NOT_APPLICABLE("Not applicable"),
    NOT_OBSERVED("Not observed"),
    INCONCLUSIVE("INCONCLUSIVE, for lack of work"),
    FAILED("FAILED");

    private final String title;

    Section(String title) {
      this.title = title;
    }
  }

  private final String backend;

  /** The details of each section, by contract. */
  private final Map<Section, Map<String, Set<String>>> sections = new TreeMap<>();

  private final List<String> caveats = new ArrayList<>();

  private boolean anyTestRan;

  TckReport(String backend) {
    this.backend = backend;
  }

  /** Records a result. The detail of a passed test only tells it apart from the others. */
  synchronized void add(Section section, String contract, String detail) {
    sections
        .computeIfAbsent(section, key -> new TreeMap<>())
        .computeIfAbsent(contract, key -> new TreeSet<>())
        .add(detail);
  }

  /** Records a sentence about something that weakens all contracts. */
  synchronized void addCaveat(String sentence) {
    caveats.add(sentence);
  }

  synchronized void recordTestStart() {
    anyTestRan = true;
  }

  synchronized boolean anyTestRan() {
    return anyTestRan;
  }

  synchronized boolean hasFailures() {
    return sections.containsKey(Section.FAILED);
  }

  @Override
  public synchronized String toString() {
    Set<String> failed = contractsIn(Section.FAILED);
    Set<String> inconclusive = new TreeSet<>(contractsIn(Section.INCONCLUSIVE));
    inconclusive.removeAll(failed);
    Set<String> proved = new TreeSet<>(contractsIn(Section.PROVED));
    proved.removeAll(failed);
    proved.removeAll(inconclusive);
    StringJoiner text = new StringJoiner("\n", "TCK report for " + backend + "\n", "\n");
    sections.forEach((section, contracts) -> {
      if (section != Section.PROVED || !proved.isEmpty()) {
        text.add(section.title + ":");
      }
      contracts.forEach((contract, details) -> {
        if (section != Section.PROVED) {
          details.forEach(
              detail -> text.add("  " + contract + ": " + detail.replace("\n", "\n  ")));
        } else if (proved.contains(contract)) {
          text.add(
              "  %s (%d passed): %s".formatted(contract, details.size(), Contracts.text(contract)));
        }
      });
    });
    text.add("Never tested: " + Contracts.text("untested"));
    caveats.forEach(text::add);
    if (Contracts.isBusy()) {
      text.add("Prompt answers were allowed ten times as long as the contract says.");
      text.add("The longest tests got one second. For a verdict, run without " + shortcuts() + ".");
    } else if (!inconclusive.isEmpty()) {
      text.add("For a verdict, use an idle machine or raise stillpoint.tck.workSeconds.");
    }
    Set<String> notRun = new TreeSet<>(contractsIn(Section.NOT_OBSERVED));
    notRun.removeAll(contractsIn(Section.PROVED));
    notRun.removeAll(failed);
    notRun.removeAll(inconclusive);
    String omissions = notRun.isEmpty() ? "" : " Did not run at all: " + notRun + ".";
    String sample =
        Contracts.isSample() ? " This was a sample, which is likely to miss a race." : "";
    return text.add(verdict(failed, inconclusive) + omissions + sample).toString();
  }

  /** Names the properties that shortened this run. */
  private static String shortcuts() {
    return Stream.of("stillpoint.tck.sample", "stillpoint.tck.busy")
        .filter(Boolean::getBoolean)
        .collect(Collectors.joining(" and "));
  }

  private String verdict(Set<String> failed, Set<String> inconclusive) {
    StringJoiner verdict =
        new StringJoiner(" ").setEmptyValue(anyTestRan ? "No test failed." : "No test ran.");
    if (!failed.isEmpty()) {
      verdict.add("FAILED: " + failed + ".");
    }
    if (!inconclusive.isEmpty()) {
      verdict.add("INCONCLUSIVE: " + inconclusive + ".");
    }
    return verdict.toString();
  }

  private Set<String> contractsIn(Section section) {
    return sections.getOrDefault(section, Map.of()).keySet();
  }
}
