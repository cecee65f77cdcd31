package io.stillpoint.tck.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.Intent;
import io.stillpoint.api.coordination.Intents;
import io.stillpoint.tck.harness.Contracts;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Verifies that intents are idempotent by key and mutually exclusive by scope. */
@Tag("COORD-3")
public abstract class IntentsContract extends CoordinationContractTest {
  private Intents intents() {
    return coordinationStore().intents();
  }

  private Intents.BeginResult begin(String key, String scope) {
    return intents().begin(key, scope, "CreateTable", text("payload of " + key), defaultDeadline());
  }

  private static Intent created(Intents.BeginResult result) {
    return assertInstanceOf(Intents.BeginResult.Created.class, result).intent();
  }

  @Test
  void returnsExistingIntentForSameKey() {
    Intent intent = created(begin("k", "s"));
    assertEquals(
        new Intent("k", "s", "CreateTable", text("payload of k"), true, Bytes.EMPTY), intent);
    assertEquals(new Intents.BeginResult.Existing(intent), begin("k", "another scope"));
    assertTrue(intents().complete("k", text("done"), defaultDeadline()));
    assertFalse(intents().complete("k", text("again"), defaultDeadline()));
    Intent completed =
        assertInstanceOf(Intents.BeginResult.Existing.class, begin("k", "s")).intent();
    assertFalse(completed.active());
    assertEquals(text("done"), completed.result());
  }

  @Test
  void allowsOneActiveIntentPerScope() {
    Intent holder = created(begin("k1", "s"));
    assertEquals(
        new Intents.BeginResult.Busy(holder),
        begin("k2", "s"),
        "[COORD-3/one-active] a scope has one active operation at a time");
    created(begin("k3", "another scope"));
    intents().complete("k1", Bytes.EMPTY, defaultDeadline());
    created(begin("k2", "s"));
  }

  @Test
  void listsActiveIntentsInStartOrder() throws Exception {
    created(begin("z", "1"));
    created(begin("a", "2"));
    created(begin("m", "3"));
    intents().complete("a", Bytes.EMPTY, defaultDeadline());
    assertEquals(
        List.of("z", "m"), intents().active(defaultDeadline()).stream().map(Intent::key).toList());
    if (isDurable()) {
      reopen();
      assertEquals(
          List.of("z", "m"),
          intents().active(defaultDeadline()).stream().map(Intent::key).toList());
    }
  }

  @Test
  @Tag(Contracts.CENTRAL)
  void letsOneConcurrentBeginWin() throws Exception {
    int callers = 8;
    repeat(
        10,
        round -> {
          List<Intents.BeginResult> results =
              race(
                  "begins", callers, caller -> () -> begin(round + "-" + caller, "scope " + round));
          assertEquals(
              1, results.stream().filter(Intents.BeginResult.Created.class::isInstance).count());
          assertEquals(
              callers - 1,
              results.stream().filter(Intents.BeginResult.Busy.class::isInstance).count());
          assertEquals(round + 1, intents().active(defaultDeadline()).size());
        });
  }
}
