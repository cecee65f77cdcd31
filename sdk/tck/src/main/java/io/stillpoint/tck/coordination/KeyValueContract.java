package io.stillpoint.tck.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.tck.harness.Contracts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Verifies the compare-and-set semantics of the versioned key-value store. */
@Tag("COORD-1")
public abstract class KeyValueContract extends CoordinationContractTest {
  @Test
  void createsReadsUpdatesAndDeletesRow() {
    VersionedRow created = keyValues().create("c", "k", text("1"), defaultDeadline());
    assertEquals(Optional.of(created), keyValues().get("c", "k", defaultDeadline()));
    assertEquals(Optional.empty(), keyValues().get("other", "k", defaultDeadline()));
    VersionedRow updated =
        keyValues().update("c", "k", created.revision(), text("2"), defaultDeadline());
    assertTrue(updated.revision() > created.revision());
    assertEquals(Optional.of(updated), keyValues().get("c", "k", defaultDeadline()));
    keyValues().delete("c", "k", updated.revision(), defaultDeadline());
    assertEquals(Optional.empty(), keyValues().get("c", "k", defaultDeadline()));
  }

  @Test
  @Tag(Contracts.CENTRAL)
  void rejectsChangeWithStaleRevision() {
    VersionedRow first = keyValues().create("c", "k", text("1"), defaultDeadline());
    VersionedRow second =
        keyValues().update("c", "k", first.revision(), text("2"), defaultDeadline());
    assertStale(
        second.revision(),
        () -> keyValues().update("c", "k", first.revision(), text("3"), defaultDeadline()));
    assertStale(
        second.revision(), () -> keyValues().delete("c", "k", first.revision(), defaultDeadline()));
    assertStale(
        second.revision(), () -> keyValues().create("c", "k", text("3"), defaultDeadline()));
    assertStale(0, () -> keyValues().update("c", "none", 1, text("3"), defaultDeadline()));
    assertEquals(Optional.of(second), keyValues().get("c", "k", defaultDeadline()));
  }

  @Test
  void neverReusesRowRevision() {
    VersionedRow first = keyValues().create("c", "k", text("1"), defaultDeadline());
    keyValues().delete("c", "k", first.revision(), defaultDeadline());
    VersionedRow again = keyValues().create("c", "k", text("1"), defaultDeadline());
    assertTrue(
        again.revision() > first.revision(),
        "[COORD-1/never-again] a recreated row gets a higher revision");
  }

  @Test
  void pagesRowsInKeyOrder() {
    for (String key : List.of("b", "a", "\uD83D\uDE00", "\uFFFD", "Z")) {
      keyValues().create("c", key, text(key), defaultDeadline());
    }
    keyValues().create("d", "a", text("elsewhere"), defaultDeadline());
    List<String> keys = new ArrayList<>();
    String after = "";
    while (true) {
      List<VersionedRow> page = keyValues().list("c", after, 2, defaultDeadline());
      page.forEach(row -> keys.add(row.key()));
      if (page.size() < 2) {
        break;
      }
      after = page.get(1).key();
    }
    assertEquals(List.of("Z", "a", "b", "\uFFFD", "\uD83D\uDE00"), keys);
  }

  @Test
  void letsOneWriterWinEachRound() throws Exception {
    keyValues().create("c", "k", text("0"), defaultDeadline());
    repeat(
        20,
        round -> {
          long read = keyValues().get("c", "k", defaultDeadline()).orElseThrow().revision();
          List<VersionedRow> accepted =
              race("updates", 8, writer -> () -> tryUpdate(read)).stream()
                  .flatMap(Optional::stream)
                  .toList();
          assertEquals(1, accepted.size(), "of concurrent updates of one revision, one wins");
          assertTrue(accepted.get(0).revision() > read, "no revision is recorded twice");
          assertEquals(
              accepted.get(0).revision(),
              keyValues().get("c", "k", defaultDeadline()).orElseThrow().revision());
        });
  }

  private Optional<VersionedRow> tryUpdate(long revision) {
    try {
      return Optional.of(keyValues().update("c", "k", revision, text("x"), defaultDeadline()));
    } catch (StaleRevisionException e) {
      return Optional.empty();
    }
  }

  private static void assertStale(long current, Runnable call) {
    StaleRevisionException thrown = assertThrows(StaleRevisionException.class, call::run);
    assertEquals(current, thrown.currentRevision());
  }
}
