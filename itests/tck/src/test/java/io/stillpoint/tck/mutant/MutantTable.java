package io.stillpoint.tck.mutant;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/**
 * Judges mutants: each fails on the assertion that it targets, and on no other; what is listed as
 * equivalent survives. Some are run at once, since most of their time is waiting for what a broken
 * backend never does; each has its classes and its databases to itself.
 */
public final class MutantTable {
  private static final int AT_ONCE = Integer.getInteger("stillpoint.mutantsAtOnce", 4);

  /**
   * How often one is run until it is caught as listed: chance orders what some of them break, and a
   * busy machine keeps a test from its assertion now and then. The table shows which needed more
   * than one.
   */
  private static final int RUNS = 3;

  private final Path folder;
  private final List<Future<Row>> rows = new ArrayList<>();

  /**
   * What came of one.
   *
   * @param caughtBy as the table shows it
   * @param failure null if that is as listed
   */
  private record Row(Mutant mutant, String caughtBy, Duration took, AssertionError failure) {
    @Override
    public String toString() {
      return String.format(
          Locale.ROOT,
          "%s | %s | %s | %s | %.1f s",
          mutant.module(),
          mutant.name(),
          mutant.id(),
          caughtBy,
          took.toMillis() / 1e3);
    }
  }

  /**
   * @param folder an empty one, for what is compiled
   */
  public MutantTable(Path folder) {
    this.folder = folder;
  }

  /**
   * Starts running mutants in the background and returns one test for each. Runs those that {@code
   * -Dstillpoint.mutants} selects or, without that property, the first of each list as a sample.
   */
  public Stream<DynamicTest> tests(List<List<Mutant>> lists) {
    List<Mutant> mutants =
        Mutant.FILTER == null
            ? lists.stream().map(list -> list.get(0)).toList()
            : lists.stream().flatMap(List::stream).filter(Mutant::matchesFilter).toList();
    ExecutorService runners = Executors.newFixedThreadPool(AT_ONCE);
    List<DynamicTest> tests = new ArrayList<>();
    for (Mutant mutant : mutants) {
      Path own = folder.resolve(Integer.toString(rows.size()));
      Future<Row> row = runners.submit(() -> judge(mutant, own));
      rows.add(row);
      tests.add(
          DynamicTest.dynamicTest(
              mutant.module() + ": " + mutant.name(), () -> requireCaught(row)));
    }
    runners.shutdown();
    return tests.stream();
  }

  private static void requireCaught(Future<Row> row) throws Exception {
    AssertionError failure = row.get().failure();
    if (failure != null) {
      throw failure;
    }
  }

  /** Prints what came of them (docs/internals/testing.md). */
  public void print() throws InterruptedException {
    System.out.println(
        "Mutants: backend | what is broken | the assertion that it targets | caught by | took");
    for (Future<Row> row : rows) {
      try {
        System.out.println(row.get());
      } catch (ExecutionException e) {
        System.out.println("not judged: " + e.getCause());
      }
    }
  }

  private static Row judge(Mutant mutant, Path own) throws Exception {
    long began = System.nanoTime();
    try {
      MutantCompiler.compile(mutant, own);
      for (int run = 1; ; run++) {
        MutantRun.Verdict verdict = MutantRun.run(mutant, own.resolve("classes"));
        boolean asListed = isAsListed(mutant, verdict);
        if (asListed || run == RUNS) {
          String caught = caughtBy(mutant, verdict) + (run == 1 ? "" : ", in run " + run);
          AssertionError failure = asListed ? null : notAsListed(mutant, verdict);
          return new Row(mutant, caught, since(began), failure);
        }
      }
    } catch (AssertionError e) {
      return new Row(mutant, "nothing: it was not run", since(began), e);
    }
  }

  private static boolean isAsListed(Mutant mutant, MutantRun.Verdict verdict) {
    return verdict.notRun()
        || (mutant.equivalent() == null ? verdict.isCaughtBy(mutant.id()) : verdict.survives());
  }

  private static String caughtBy(Mutant mutant, MutantRun.Verdict verdict) {
    if (mutant.equivalent() != null && verdict.survives()) {
      return "nothing, as listed: " + mutant.equivalent();
    }
    return verdict.isCaughtBy(mutant.id()) ? mutant.id() : verdict.caughtBy();
  }

  private static AssertionError notAsListed(Mutant mutant, MutantRun.Verdict verdict) {
    return new AssertionError(
        "mutant '"
            + mutant.name()
            + "' targets "
            + mutant.id()
            + " of "
            + mutant.target()
            + (mutant.equivalent() == null ? "" : ", is listed as equivalent,")
            + " and was caught by "
            + caughtBy(mutant, verdict),
        verdict.failure());
  }

  private static Duration since(long began) {
    return Duration.ofNanos(System.nanoTime() - began);
  }
}
