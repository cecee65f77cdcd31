package io.stillpoint.tck.coordination;

import static io.stillpoint.tck.snapshot.ContractAssertions.require;

import io.stillpoint.api.coordination.JobQueue.Claim;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Workers of one server on a database with one writer: none starves, none is told that it is busy,
 * and many are not much slower than one. For backends whose changes are serial.
 */
@Tag("COORD-9")
public abstract class FairDrainContract extends CoordinationContractTest {
  private static final int WORKERS = 8;
  private static final int JOBS = 400;
  private static final int LEAST = 12;

  @Test
  void everyWorkerGetsItsShare() throws Exception {
    fill("one");
    long began = System.nanoTime();
    drain("one");
    long alone = System.nanoTime() - began;
    fill("eight");
    began = System.nanoTime();
    List<Integer> shares = Race.run(WORKERS, worker -> () -> drain("eight"));
    long together = System.nanoTime() - began;
    require(
        "COORD-9/share",
        "each of " + WORKERS + " workers completes at least " + LEAST + " of " + JOBS + " jobs",
        shares.stream().allMatch(share -> share >= LEAST),
        () -> shares);
    require(
        "COORD-9/time",
        WORKERS + " workers take at most twice one worker's time",
        together <= 2 * alone,
        () -> together / 1_000_000 + " ms, and one took " + alone / 1_000_000 + " ms");
  }

  private void fill(String queue) {
    for (int i = 0; i < JOBS; i++) {
      jobs().add(queue + i, queue, text(""), java.time.Duration.ZERO, defaultDeadline());
    }
  }

  /** A busy database would be an exception, which nobody here catches. */
  private int drain(String queue) {
    int done = 0;
    Optional<Claim> claim = jobs().claim(queue, "w", LONG, defaultDeadline());
    while (claim.isPresent()) {
      jobs().complete(claim.get().token(), text(""), defaultDeadline());
      done++;
      claim = jobs().claim(queue, "w", LONG, defaultDeadline());
    }
    return done;
  }
}
