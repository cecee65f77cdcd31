package io.stillpoint.tck.history.check;

import io.stillpoint.support.concurrent.Lookups;
import io.stillpoint.tck.history.Image;
import io.stillpoint.tck.history.Key;
import io.stillpoint.tck.history.Mutation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks transaction atomicity in key sets that are too large for a joint search. It reports a
 * transactional read that sees a transaction's value at one key and a provably older value at
 * another.
 *
 * <p>The check identifies a transaction by the item that it put, so every put must write a unique
 * item. It then has no false positives, but a concurrent write to the second key can hide a
 * violation.
 */
final class PartialTransactionChecker {
  private PartialTransactionChecker() {}

  private record Put(Key key, Image image) {}

  static List<Finding> check(KeySet keySet) {
    Map<Key, List<AtomicAction>> writers = new HashMap<>();
    Map<Put, AtomicAction> transactionsByPut = new HashMap<>();
    for (AtomicAction action : keySet.actions()) {
      for (KeyAccess part : action.parts()) {
        if (part instanceof KeyAccess.AppliedWrite written && !part.isReadOnly()) {
          writers.computeIfAbsent(part.key(), k -> new ArrayList<>()).add(action);
          if (action.parts().size() > 1 && written.write().mutation() instanceof Mutation.Put put) {
            transactionsByPut.put(new Put(part.key(), put.image()), action);
          }
        }
      }
    }
    List<Finding> findings = new ArrayList<>();
    for (AtomicAction action : keySet.actions()) {
      Map<Key, KeyAccess.ItemRead> readsByKey = new HashMap<>();
      for (KeyAccess part : action.parts()) {
        if (part instanceof KeyAccess.ItemRead seen) {
          readsByKey.put(part.key(), seen);
        }
      }
      if (readsByKey.size() < 2) {
        continue;
      }
      for (KeyAccess.ItemRead seen : readsByKey.values()) {
        AtomicAction transaction = transactionsByPut.get(new Put(seen.key(), seen.image()));
        if (transaction != null) {
          checkOtherKeys(action, seen, transaction, readsByKey, writers, findings);
        }
      }
    }
    return findings;
  }

  /**
   * Checks the other keys of a transaction, after a transactional read saw one of its puts. At
   * each, the read must have seen the transaction's write or a later one.
   */
  private static void checkOtherKeys(
      AtomicAction snapshot,
      KeyAccess.ItemRead observed,
      AtomicAction transaction,
      Map<Key, KeyAccess.ItemRead> readsByKey,
      Map<Key, List<AtomicAction>> writers,
      List<Finding> findings) {
    for (KeyAccess part : transaction.parts()) {
      KeyAccess.ItemRead other = readsByKey.get(part.key());
      if (other == null || part.isReadOnly() || part.key().equals(observed.key())) {
        continue;
      }
      boolean explained =
          Lookups.require(writers, part.key()).stream()
              .anyMatch(w -> explains(w, other, transaction, snapshot));
      if (!explained) {
        findings.add(
            new Finding(
                Finding.Kind.PARTIAL_TRANSACTION,
                List.of(observed.key(), other.key()),
                snapshot.entry().name()
                    + " saw "
                    + observed.image()
                    + " of transaction "
                    + transaction.entry().name()
                    + " at "
                    + observed.key()
                    + ", but at "
                    + other.key()
                    + " "
                    + other.image()
                    + ", which predates that transaction",
                List.of(transaction.entry(), snapshot.entry())));
      }
    }
  }

  /**
   * Returns whether the writer may have produced the item that the read saw at the other key, no
   * earlier than the transaction and before the read returned.
   */
  private static boolean explains(
      AtomicAction writer,
      KeyAccess.ItemRead other,
      AtomicAction transaction,
      AtomicAction snapshot) {
    boolean mayFollow =
        writer.equals(transaction)
            || writer.optional()
            || writer.entry().returned() >= transaction.entry().invoked();
    if (!mayFollow || writer.entry().invoked() > snapshot.entry().returned()) {
      return false;
    }
    for (KeyAccess part : writer.parts()) {
      if (part.key().equals(other.key()) && part instanceof KeyAccess.AppliedWrite written) {
        Mutation mutation = written.write().mutation();
        // An update's result depends on the item before it, so it may explain anything. A put or
        // delete gives the same result whatever was there.
        if (mutation instanceof Mutation.Update) {
          return true;
        }
        return mutation.apply(Image.ABSENT).project(other.view()).equals(other.image());
      }
    }
    return false;
  }
}
