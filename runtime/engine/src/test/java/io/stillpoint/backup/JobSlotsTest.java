package io.stillpoint.backup;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("BKP-7")
class JobSlotsTest {
  @Test
  void admitsOneJobAtATimeInSmallHeap() {
    JobSlots slots = new JobSlots(128 << 20);
    assertTrue(slots.tryAcquire("first"));
    assertFalse(slots.tryAcquire("second"));
    assertTrue(slots.tryAcquire("first"));
    slots.release("first");
    assertTrue(slots.tryAcquire("second"));
  }
}
