package io.stillpoint.engine.backend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.engine.backend.JobBudget.Category;
import io.stillpoint.engine.backend.JobBudget.Claim;
import io.stillpoint.engine.testing.TestDirectory;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the heap shares. {@code SlotsTest} tests the slots with real jobs. */
@Tag("BKP-7")
class JobBudgetTest {
  private final TestDirectory backends = new TestDirectory(true);

  private static Claim claim(JobBudget budget, Category category) {
    return budget.claim(category, category::name);
  }

  @Test
  void admitsOneJobOfEachKindInSmallHeap() {
    JobBudget budget = new JobBudget(backends, backends.services(), backends.clock(), 128 << 20);
    Claim first = claim(budget, Category.BACKUP);
    Claim second = claim(budget, Category.BACKUP);
    assertTrue(first.tryAcquireHeapShare());
    assertFalse(second.tryAcquireHeapShare());
    assertEquals("Waiting for another backup or export.", second.waitReason());
    assertTrue(first.tryAcquireHeapShare());
    assertTrue(claim(budget, Category.RESTORE).tryAcquire("left"));
    first.close();
    assertTrue(second.tryAcquireHeapShare());
  }

  @Test
  void jobThatWaitsForHeapShareDoesNotQueueForSlot() {
    JobBudget budget = new JobBudget(backends, backends.services(), backends.clock(), 1 << 30);
    Claim first = claim(budget, Category.VERIFICATION);
    Claim second = claim(budget, Category.VERIFICATION);
    assertTrue(first.tryAcquire("left"));
    first.releaseSlot();

    assertFalse(second.tryAcquire("left"));

    assertEquals("Waiting for another verification.", second.waitReason());
    assertEquals(List.of(), budget.waiters("left"));
    assertTrue(claim(budget, Category.TRANSFER).tryAcquire("left"));
    assertTrue(second.tryAcquire("right"));
  }
}
