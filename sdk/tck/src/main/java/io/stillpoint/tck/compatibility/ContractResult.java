package io.stillpoint.tck.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The result of running one contract against one backend.
 *
 * @param backend the backend's display name, including its version
 * @param contract the simple name of the contract class
 */
public record ContractResult(String backend, String contract, Outcome outcome) {
  private static final String FILE_SUFFIX = ".result";

  /**
   * The combined outcome of a contract's tests. Later constants take precedence over earlier ones.
   */
  public enum Outcome {
    /** No test ran, or all were skipped. */
    NOT_RUN("not run"),
    PASSED("passed"),
    /** No test failed, but one did too little work for a verdict. */
    INCONCLUSIVE("inconclusive"),
    FAILED("FAILED");

    private final String text;

    Outcome(String text) {
      this.text = text;
    }

    @Override
    public String toString() {
      return text;
    }

    static Outcome of(String text) {
      return Stream.of(values())
          .filter(outcome -> outcome.text.equals(text))
          .findFirst()
          .orElseThrow(() -> new IllegalArgumentException("unknown outcome: " + text));
    }
  }

  /**
   * Writes this result to a folder, creating the folder if necessary.
   *
   * @param test names the test class, whose previous result is replaced
   */
  public void write(Path folder, String test) throws IOException {
    Files.createDirectories(folder);
    Files.write(folder.resolve(test + FILE_SUFFIX), List.of(backend, contract, outcome.toString()));
  }

  /** Reads all results in a folder, combining those of the same backend and contract. */
  public static List<ContractResult> readAll(Path folder) throws IOException {
    List<ContractResult> results = new ArrayList<>();
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.filter(each -> each.toString().endsWith(FILE_SUFFIX)).toList()) {
        List<String> lines = Files.readAllLines(file);
        results.add(new ContractResult(lines.get(0), lines.get(1), Outcome.of(lines.get(2))));
      }
    }
    return results.stream()
        .filter(result -> results.stream().noneMatch(other -> other.overrides(result)))
        .toList();
  }

  private boolean overrides(ContractResult other) {
    return backend.equals(other.backend)
        && contract.equals(other.contract)
        && outcome.compareTo(other.outcome) > 0;
  }
}
