package io.stillpoint.tck.history.check;

import static io.stillpoint.tck.history.check.HistoryBuilder.BUSY;
import static io.stillpoint.tck.history.check.HistoryBuilder.DISCONNECTED;
import static io.stillpoint.tck.history.check.HistoryBuilder.K;
import static io.stillpoint.tck.history.check.HistoryBuilder.K2;
import static io.stillpoint.tck.history.check.HistoryBuilder.count;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.tck.history.Condition;
import io.stillpoint.tck.history.Image;
import io.stillpoint.tck.history.Mutation;
import io.stillpoint.tck.history.Operation.Read;
import io.stillpoint.tck.history.Operation.Returns;
import io.stillpoint.tck.history.Operation.Source;
import io.stillpoint.tck.history.Operation.Transaction;
import io.stillpoint.tck.history.Operation.Write;
import io.stillpoint.tck.history.Outcome;
import io.stillpoint.tck.history.Values;
import io.stillpoint.tck.history.View;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Pairs each violation that the checker must detect with a similar valid history. */
@Tag("DDB-11")
@Tag("DDB-12")
class HistoryCheckerTest {

  @Test
  void rejectsLostOverwrite() {
    assertAccepted(new HistoryBuilder().put(0, 1, "a").put(2, 4, "b").get(3, 5, "a"));
    Report report =
        assertRejected(new HistoryBuilder().put(0, 1, "a").put(2, 4, "b").get(44, 45, "a"));
    assertMentions(
        report, "p#3 read {v=S:a}, but p#2 (put {v=S:b} at t/S:k) was acknowledged 40.000 ms");
  }

  @Test
  void rejectsLostInsert() {
    assertAccepted(new HistoryBuilder().put(0, 2, "a").get(1, 3, Image.ABSENT));
    assertMentions(
        assertRejected(new HistoryBuilder().put(0, 1, "a").get(3, 4, Image.ABSENT)),
        "read nothing, but p#1 (put {v=S:a} at t/S:k) was acknowledged 2.000 ms before");
  }

  @Test
  void rejectsStaleReadAfterNewValueWasObserved() {
    assertAccepted(
        new HistoryBuilder().put(0, 1, "a").put(2, 9, "b").get(3, 4, "a").get(5, 6, "b"));
    assertMentions(
        assertRejected(
            new HistoryBuilder().put(0, 1, "a").put(2, 9, "b").get(3, 4, "b").get(5, 6, "a")),
        "p#4 read {v=S:a}");
  }

  @Test
  void rejectsReorderedReads() {
    HistoryBuilder both = new HistoryBuilder().put(0, 9, "a").put(0, 9, "b");
    assertAccepted(both.get(1, 2, "a").get(3, 4, "b"));
    HistoryBuilder again = new HistoryBuilder().put(0, 9, "a").put(0, 9, "b");
    assertRejected(again.get(1, 2, "a").get(3, 4, "b").get(5, 6, "a"));
  }

  @Test
  void rejectsAddAppliedTwice() {
    assertAccepted(new HistoryBuilder().add(0, 1, 1).add(2, 3, 2).get(4, 5, count(2)));
    assertMentions(
        assertRejected(new HistoryBuilder().add(0, 1, 1).add(2, 3, 2).get(4, 5, count(3))),
        "could hold {n=N:2}");
    assertMentions(
        assertRejected(new HistoryBuilder().add(0, 1, 1).add(2, 3, 3)),
        "returned the new item {n=N:3}");
  }

  @Test
  void rejectsLostAdd() {
    assertAccepted(new HistoryBuilder().add(0, 5, 1).add(0, 5, 2));
    assertRejected(new HistoryBuilder().add(0, 5, 1).add(0, 5, 1));
  }

  @Test
  void allowsUnknownAddAtMostOnce() {
    HistoryBuilder once =
        new HistoryBuilder().add(0, 1, 1).op(2, 3, Write.add(K, "n", 1), DISCONNECTED);
    assertAccepted(once.get(4, 5, count(1)).get(6, 7, count(2)));
    HistoryBuilder twice =
        new HistoryBuilder().add(0, 1, 1).op(2, 3, Write.add(K, "n", 1), DISCONNECTED);
    assertRejected(twice.get(4, 5, count(2)).get(6, 7, count(3)));
  }

  @Test
  void allowsUnknownWriteToApplyLate() {
    HistoryBuilder late =
        new HistoryBuilder().put(0, 1, "a").op(2, 3, Write.put(K, Image.v("b")), DISCONNECTED);
    assertAccepted(late.get(4, 5, "a").put(6, 7, "c").get(8, 9, "c").get(10, 11, "b"));
    HistoryBuilder back =
        new HistoryBuilder().put(0, 1, "a").op(2, 3, Write.put(K, Image.v("b")), DISCONNECTED);
    assertRejected(back.get(4, 5, "b").put(6, 7, "c").get(8, 9, "b"));
  }

  @Test
  void rejectsUnknownWriteObservedBeforeInvocation() {
    assertAccepted(
        new HistoryBuilder().op(2, 3, Write.put(K, Image.v("b")), DISCONNECTED).get(2, 3, "b"));
    assertMentions(
        assertRejected(
            new HistoryBuilder().op(2, 3, Write.put(K, Image.v("b")), DISCONNECTED).get(0, 1, "b")),
        "wrote only later");
  }

  @Test
  void rejectsResurrectedItem() {
    assertAccepted(
        new HistoryBuilder().put(0, 1, "a").delete(2, 9).get(3, 4, "a").get(5, 6, Image.ABSENT));
    assertMentions(
        assertRejected(
            new HistoryBuilder()
                .put(0, 1, "a")
                .delete(2, 3)
                .get(4, 5, Image.ABSENT)
                .get(6, 7, "a")),
        "p#4 read {v=S:a}, but p#2 (delete at t/S:k) was acknowledged");
  }

  @Test
  void removeOnlyUpdateDoesNotCreateItem() {
    Write remove = new Write(K, Mutation.Update.remove("l"), Condition.ALWAYS, Returns.ALL_NEW);
    Image empty = Image.of(Map.of());
    assertAccepted(
        new HistoryBuilder().op(0, 1, remove, Outcome.ok(Image.ABSENT)).get(2, 3, Image.ABSENT));
    assertMentions(
        assertRejected(new HistoryBuilder().op(0, 1, remove, Outcome.ok(empty))),
        "returned the new item {}");
    assertRejected(
        new HistoryBuilder()
            .op(0, 1, remove.returning(Returns.NONE), Outcome.DONE)
            .get(2, 3, empty));
    // REMOVE keeps an existing item, even if only its key remains.
    Write put = Write.put(K, Image.of(Map.of("l", "N:1")));
    assertAccepted(
        new HistoryBuilder().op(0, 1, put, Outcome.DONE).op(2, 3, remove, Outcome.ok(empty)));
    assertRejected(
        new HistoryBuilder()
            .op(0, 1, put, Outcome.DONE)
            .op(2, 3, remove.returning(Returns.NONE), Outcome.DONE)
            .get(4, 5, Image.ABSENT));
    // The item returned by REMOVE reveals whether the unknown put had taken effect.
    HistoryBuilder late =
        new HistoryBuilder().op(0, 1, put, DISCONNECTED).op(2, 3, remove, Outcome.ok(Image.ABSENT));
    assertAccepted(late.get(4, 5, Image.of(Map.of("l", "N:1"))));
    HistoryBuilder gone =
        new HistoryBuilder().op(0, 1, put, DISCONNECTED).op(2, 3, remove, Outcome.ok(empty));
    assertRejected(gone.get(4, 5, Image.ABSENT));
    // An update with any other action creates the item.
    Write more =
        new Write(
            K,
            new Mutation.Update(Map.of("v", "S:a"), Map.of(), Set.of("l")),
            Condition.ALWAYS,
            Returns.NONE);
    assertAccepted(new HistoryBuilder().op(0, 1, more, Outcome.DONE).get(2, 3, "a"));
    assertRejected(new HistoryBuilder().op(0, 1, more, Outcome.DONE).get(2, 3, Image.ABSENT));
  }

  @Test
  void rejectsUntypedValues() {
    for (String untyped : List.of("none", "", ":x", "X:1", "s:a")) {
      assertThrows(IllegalArgumentException.class, () -> Condition.equal("v", untyped));
      assertThrows(IllegalArgumentException.class, () -> Mutation.Update.set("v", untyped));
    }
    assertEquals("NULL", Values.type("NULL:"));
    assertTrue(Condition.equal("v", "S:").holds(Image.v("")));
  }

  @Test
  void rejectsSpuriousConditionFailure() {
    Write create = Write.put(K, Image.v("b")).when(Condition.ABSENT);
    Outcome saw = Outcome.ConditionFailed.withItem(Image.v("a"));
    assertAccepted(new HistoryBuilder().put(0, 1, "a").op(2, 3, create, saw));
    assertRejected(new HistoryBuilder().put(0, 1, "a").delete(2, 3).op(4, 5, create, saw));
    assertRejected(new HistoryBuilder().op(4, 5, create, Outcome.ConditionFailed.withItem(null)));
  }

  @Test
  void rejectsWriteDespiteFalseCondition() {
    Write swap = Write.put(K, Image.v("b")).when(Condition.equal("v", "S:a"));
    assertAccepted(new HistoryBuilder().put(0, 1, "a").op(2, 3, swap, Outcome.DONE));
    assertRejected(new HistoryBuilder().put(0, 1, "x").op(2, 3, swap, Outcome.DONE));
    Write create = Write.put(K, Image.v("b")).when(Condition.ABSENT);
    assertAccepted(new HistoryBuilder().put(0, 1, "a").delete(2, 9).op(4, 5, create, Outcome.DONE));
    assertRejected(new HistoryBuilder().put(0, 1, "a").op(4, 5, create, Outcome.DONE));
  }

  @Test
  void onlyOneOfTwoRacingCreatesSucceeds() {
    Write one = Write.put(K, Image.v("a")).when(Condition.ABSENT);
    Write two = Write.put(K, Image.v("b")).when(Condition.ABSENT);
    assertAccepted(
        new HistoryBuilder()
            .op(0, 5, one, Outcome.DONE)
            .op(0, 5, two, Outcome.ConditionFailed.withItem(Image.v("a"))));
    assertRejected(new HistoryBuilder().op(0, 5, one, Outcome.DONE).op(0, 5, two, Outcome.DONE));
  }

  @Test
  void rejectsVisibleWriteReportedAsNotApplied() {
    Write put = Write.put(K, Image.v("b"));
    assertAccepted(new HistoryBuilder().put(0, 1, "a").op(2, 3, put, BUSY).get(4, 5, "a"));
    assertMentions(
        assertRejected(new HistoryBuilder().put(0, 1, "a").op(2, 3, put, BUSY).get(4, 5, "b")),
        "p#2 tried to write in a request reported as not applied");
  }

  @Test
  void rejectsValueNeverWritten() {
    assertMentions(
        assertRejected(new HistoryBuilder().put(0, 1, "a").get(2, 3, "x")),
        "which no client ever wrote");
  }

  @Test
  void rejectsWrongOldValue() {
    Write put = Write.put(K, Image.v("c")).returning(Returns.ALL_OLD);
    Write delete = Write.delete(K).returning(Returns.ALL_OLD);
    HistoryBuilder before = new HistoryBuilder().put(0, 1, "a").put(2, 3, "b");
    assertAccepted(before.op(4, 5, put, Outcome.ok(Image.v("b"))));
    assertMentions(
        assertRejected(
            new HistoryBuilder()
                .put(0, 1, "a")
                .put(2, 3, "b")
                .op(4, 5, put, Outcome.ok(Image.v("a")))),
        "returned the old item {v=S:a}, but p#2");
    assertAccepted(new HistoryBuilder().put(0, 1, "a").op(4, 5, delete, Outcome.ok(Image.v("a"))));
    assertRejected(new HistoryBuilder().put(0, 1, "a").op(4, 5, delete, Outcome.ok(Image.ABSENT)));
  }

  @Test
  void rejectsPartiallyVisibleTransaction() {
    Transaction both =
        new Transaction(List.of(Write.put(K, Image.v("a")), Write.put(K2, Image.v("a2"))));
    Read snapshot = Read.snapshot(List.of(K, K2));
    HistoryBuilder whole = new HistoryBuilder().op(0, 5, both, Outcome.DONE);
    assertAccepted(
        whole
            .op(1, 2, snapshot, Outcome.ok(Image.ABSENT, Image.ABSENT))
            .op(3, 4, snapshot, Outcome.ok(Image.v("a"), Image.v("a2"))));
    HistoryBuilder half = new HistoryBuilder().op(0, 5, both, Outcome.DONE);
    Report report = assertRejected(half.op(1, 2, snapshot, Outcome.ok(Image.v("a"), Image.ABSENT)));
    assertEquals(Finding.Kind.PARTIAL_TRANSACTION, report.findings().get(0).kind());
    // A batch read is not atomic, so it may see part of a transaction.
    assertAccepted(
        new HistoryBuilder()
            .op(0, 5, both, Outcome.DONE)
            .op(1, 2, batch(), Outcome.ok(Image.v("a"), Image.ABSENT)));
  }

  @Test
  void rejectsPartiallyAppliedUnknownTransaction() {
    Transaction both =
        new Transaction(List.of(Write.put(K, Image.v("a")), Write.put(K2, Image.v("a2"))));
    HistoryBuilder whole = new HistoryBuilder().op(0, 1, both, DISCONNECTED).get(4, 5, "a");
    assertAccepted(whole.op(6, 7, Read.get(K2), Outcome.ok(Image.v("a2"))));
    HistoryBuilder half = new HistoryBuilder().op(0, 1, both, DISCONNECTED).get(4, 5, "a");
    assertRejected(half.op(6, 7, Read.get(K2), Outcome.ok(Image.ABSENT)));
    // The transaction may take effect between the individual reads of a batch.
    assertAccepted(
        new HistoryBuilder()
            .op(0, 1, both, DISCONNECTED)
            .op(4, 5, batch(), Outcome.ok(Image.v("a"), Image.ABSENT)));
  }

  @Test
  void rejectsWriteFromCanceledTransaction() {
    Transaction both =
        new Transaction(
            List.of(
                Write.put(K, Image.v("a")).when(Condition.ABSENT), Write.put(K2, Image.v("a2"))));
    Outcome no =
        new Outcome.ConditionFailed(
            List.of(new Outcome.Part(true, Image.v("x")), new Outcome.Part(false, null)));
    assertAccepted(
        new HistoryBuilder()
            .put(0, 1, "x")
            .op(2, 3, both, no)
            .op(4, 5, batch(), Outcome.ok(Image.v("x"), Image.ABSENT)));
    assertRejected(
        new HistoryBuilder()
            .put(0, 1, "x")
            .op(2, 3, both, no)
            .op(4, 5, batch(), Outcome.ok(Image.v("x"), Image.v("a2"))));
  }

  @Test
  void weakCheckDetectsPartialTransaction() {
    Transaction both =
        new Transaction(List.of(Write.put(K, Image.v("a")), Write.put(K2, Image.v("a2"))));
    Read snapshot = Read.snapshot(List.of(K, K2));
    HistoryChecker perKey = new HistoryChecker(1_000_000, 1, Duration.ofSeconds(1));
    Report whole =
        perKey.check(
            new HistoryBuilder()
                .op(0, 5, both, Outcome.DONE)
                .op(1, 2, snapshot, Outcome.ok(Image.v("a"), Image.v("a2")))
                .entries());
    assertTrue(whole.accepted(), whole::toString);
    assertEquals(List.of(List.of(K, K2)), whole.weaklyChecked());
    Report half =
        perKey.check(
            new HistoryBuilder()
                .op(0, 5, both, Outcome.DONE)
                .op(1, 2, snapshot, Outcome.ok(Image.v("a"), Image.ABSENT))
                .entries());
    assertEquals(Finding.Kind.PARTIAL_TRANSACTION, half.findings().get(0).kind());
  }

  @Test
  void allowsStaleButNotUnwrittenEventualRead() {
    HistoryBuilder old = new HistoryBuilder().put(0, 1, "a").put(2, 3, "b");
    assertAccepted(old.op(4, 5, Read.eventual(K), Outcome.ok(Image.v("a"))));
    HistoryBuilder invented = new HistoryBuilder().put(0, 1, "a").put(2, 3, "b");
    assertMentions(
        assertRejected(invented.op(4, 5, Read.eventual(K), Outcome.ok(Image.v("x")))),
        "which no client had written by then");
    HistoryBuilder future = new HistoryBuilder().put(6, 7, "a");
    assertRejected(future.op(4, 5, Read.eventual(K), Outcome.ok(Image.v("a"))));
  }

  @Test
  void readThroughIndexSeesItsProjection() {
    View local = new View("byL", Set.of("l"), Set.of("l"));
    Read read = new Read(Source.QUERY, List.of(K), true, local);
    Image full = Image.of(Map.of("v", "S:a", "l", "N:1"));
    Image shown = Image.of(Map.of("l", "N:1"));
    assertAccepted(
        new HistoryBuilder()
            .op(0, 1, Write.put(K, full), Outcome.DONE)
            .op(2, 3, read, Outcome.ok(shown)));
    assertRejected(
        new HistoryBuilder()
            .op(0, 1, Write.put(K, full), Outcome.DONE)
            .op(2, 3, read, Outcome.ok(Image.ABSENT)));
    // Sparse: without the key attribute the item is not in the index.
    assertAccepted(new HistoryBuilder().put(0, 1, "a").op(2, 3, read, Outcome.ok(Image.ABSENT)));
  }

  @Test
  void minimizesEvidence() {
    HistoryBuilder history = new HistoryBuilder();
    for (long i = 0; i < 200; i++) {
      history.put(10 * i, 10 * i + 1, "v" + i).get(10 * i + 2, 10 * i + 3, "v" + i);
    }
    history.get(5000, 5001, "v150");
    Report report = assertRejected(history);
    assertTrue(report.findings().get(0).evidence().size() <= 5, report::toString);
    assertMentions(report, "was acknowledged 3009.000 ms before");
  }

  @Test
  void reportsUndecidedKeyAtStepLimit() {
    HistoryBuilder history = new HistoryBuilder();
    for (int i = 0; i < 40; i++) {
      Write add = Write.add(K, "n", 1L << i).returning(Returns.NONE);
      history.op(0, 100, add, Outcome.DONE);
    }
    Report report = new HistoryChecker(10_000, 16, Duration.ofSeconds(1)).check(history.entries());
    assertEquals(Finding.Kind.UNDECIDED, report.findings().get(0).kind());
    assertMentions(report, "t/S:k");
  }

  private static Read batch() {
    return new Read(Source.BATCH_GET, List.of(K, K2), true, View.TABLE);
  }

  private static void assertAccepted(HistoryBuilder history) {
    Report report = history.check();
    assertTrue(report.accepted(), report::toString);
  }

  private static Report assertRejected(HistoryBuilder history) {
    Report report = history.check();
    assertFalse(report.accepted(), "the checker accepted an invalid history");
    return report;
  }

  private static void assertMentions(Report report, String expected) {
    assertTrue(report.toString().contains(expected), report::toString);
  }
}
