package io.stillpoint.bench.measure;

import io.stillpoint.bench.measure.Contender.Measurement;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures contenders in interleaved rounds, so that background load affects all of them alike. The
 * contender that runs first rotates from round to round.
 */
public final class Comparison {
  public static final int ROUNDS = 5;

  private final List<double[]> rounds = new ArrayList<>();

  private Comparison() {}

  /** Warms up and measures the contenders, printing one line per round. */
  public static Comparison run(List<Contender> contenders, int rounds, PrintStream out)
      throws Exception {
    for (Contender contender : contenders) {
      contender.warmUp().call();
    }
    Comparison comparison = new Comparison();
    for (int round = 0; round < rounds; round++) {
      double[] values = new double[contenders.size()];
      String[] texts = new String[contenders.size()];
      for (int turn = 0; turn < contenders.size(); turn++) {
        int index = (round + turn) % contenders.size();
        Measurement measurement = contenders.get(index).measure().call();
        values[index] = measurement.value();
        texts[index] = contenders.get(index).name() + " " + measurement.text();
      }
      comparison.rounds.add(values);
      String ratio = values.length > 1 ? "; ratio " + Goal.formatNumber(values[0] / values[1]) : "";
      out.printf("  round %d: %s%s%n", round + 1, String.join("; ", texts), ratio);
    }
    return comparison;
  }

  /** Returns each round's result of a contender, given by its position in the list. */
  public Samples values(int contender) {
    return new Samples(rounds.stream().map(round -> round[contender]).toList());
  }

  /** Returns each round's ratio between two contenders, given by their positions in the list. */
  public Samples ratios(int contender, int baseline) {
    return new Samples(rounds.stream().map(round -> round[contender] / round[baseline]).toList());
  }
}
