package io.stillpoint.tck.coordination;

import static io.stillpoint.tck.harness.ContractAssertions.require;

import io.stillpoint.api.coordination.JobQueue.Claim;
import io.stillpoint.tck.harness.Race;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Verifies that concurrent workers share a job queue fairly on a single-writer database. No worker
 * starves or gets a busy error, and contention costs little throughput.
 */
@Tag("COORD-9")
public abstract class FairDrainContract extends CoordinationContractTest {
  private static final int WORKERS = 8;
  private static final int JOBS = 400;
  private static final int MIN_SHARE = 12;

  @Test
  void sharesJobsFairlyAmongWorkers() throws Exception {
    fill("one");
    long start = System.nanoTime();
    drain("one");
    long alone = System.nanoTime() - start;
    fill("eight");
    start = System.nanoTime();
    List<Integer> shares = Race.run(WORKERS, worker -> () -> drain("eight"));
    long together = System.nanoTime() - start;
    require(
        "COORD-9/share",
        "each of " + WORKERS + " workers completes at least " + MIN_SHARE + " of " + JOBS + " jobs",
        shares.stream().allMatch(share -> share >= MIN_SHARE),
        () -> shares);
    require(
        "COORD-9/time",
        WORKERS + " workers take at most twice one worker's time",
        together <= 2 * alone,
        () -> together / 1_000_000 + " ms, while one worker took " + alone / 1_000_000 + " ms");
  }

  private void fill(String queue) {
    for (int i = 0; i < JOBS; i++) {
      jobs().add(queue + i, queue, text(""), java.time.Duration.ZERO, defaultDeadline());
    }
  }

  /**
   * Completes jobs until the queue is empty and returns their count. A busy error fails the test.
   */
  private int drain(String queue) {
    int done = 0;
    Optional<Claim> claim = jobs().claim(queue, "w", ONE_HOUR, defaultDeadline());
    while (claim.isPresent()) {
      jobs().complete(claim.get().token(), text(""), defaultDeadline());
      done++;
      claim = jobs().claim(queue, "w", ONE_HOUR, defaultDeadline());
    }
    return done;
  }
}
