package io.stillpoint.server.metadata;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.Intent;
import io.stillpoint.api.coordination.Intents;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.support.coordination.Retention;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Stores intents (COORD-3). Each has an entry under its key. An active one also has a copy in a
 * sequence, and an entry under its scope, which a second intent in that scope would need too.
 */
final class GenericIntents implements Intents {
  private static final Sequence ACTIVE = new Sequence(Key.Kind.ACTIVE_INTENTS, "");

  private final MetadataTable table;
  private final Membership membership;

  /** Keeps this server's threads from competing for the sequence. Not needed for correctness. */
  private final Lock appendLock = new ReentrantLock(true);

  /** An intent, and its position in the sequence. */
  record Numbered(long position, Intent intent) {
    Bytes encode() {
      Encoder out = new Encoder().number(position);
      out.text(intent.key()).text(intent.scope()).text(intent.kind()).bytes(intent.payload());
      return out.flag(intent.active()).bytes(intent.result()).finish();
    }

    static Numbered decode(Bytes stored) {
      Decoder in = new Decoder(stored);
      return new Numbered(
          in.number(),
          new Intent(in.text(), in.text(), in.text(), in.bytes(), in.flag(), in.bytes()));
    }
  }

  GenericIntents(MetadataTable table, Membership membership) {
    this.table = table;
    this.membership = membership;
  }

  @Override
  public BeginResult begin(
      String key, String scope, String kind, Bytes payload, Deadline deadline) {
    Intent intent = new Intent(key, scope, kind, payload, true, Bytes.EMPTY);
    return MetadataTable.locked(
        appendLock,
        deadline,
        () -> membership.change(deadline, transaction -> begin(transaction, intent)));
  }

  private static BeginResult begin(Transaction transaction, Intent intent) {
    transaction.prefetch(List.of(byKey(intent.key()), byScope(intent.scope())));
    Optional<Bytes> existing = transaction.get(byKey(intent.key()));
    if (existing.isPresent()) {
      return new BeginResult.Existing(Numbered.decode(existing.get()).intent());
    }
    Optional<Bytes> holder = transaction.get(byScope(intent.scope()));
    if (holder.isPresent()) {
      Bytes held = transaction.require(byKey(holder.get().utf8()));
      return new BeginResult.Busy(Numbered.decode(held).intent());
    }
    insert(transaction, intent);
    return new BeginResult.Created(intent);
  }

  /** Adds an intent in either state. */
  static void insert(Transaction transaction, Intent intent) {
    Key position = ACTIVE.append(transaction, number -> new Numbered(number, intent).encode());
    Bytes stored = transaction.require(position);
    if (intent.active()) {
      transaction.put(byKey(intent.key()), stored);
      transaction.put(byScope(intent.scope()), Bytes.utf8(intent.key()));
    } else {
      retire(transaction, Numbered.decode(stored));
    }
  }

  @Override
  public boolean complete(String key, Bytes result, Deadline deadline) {
    return membership.change(
        deadline,
        transaction -> {
          Numbered found = transaction.get(byKey(key)).map(Numbered::decode).orElse(null);
          if (found == null || !found.intent().active()) {
            return false;
          }
          Intent was = found.intent();
          Intent completed = new Intent(key, was.scope(), was.kind(), was.payload(), false, result);
          transaction.delete(byScope(was.scope()));
          retire(transaction, new Numbered(found.position(), completed));
          return true;
        });
  }

  /**
   * Moves a completed intent from the sequence to a ring of slots. Of two intents that need the
   * same slot, the older one is at least {@link Retention#KEPT_ROWS} behind, and is deleted.
   */
  private static void retire(Transaction transaction, Numbered completed) {
    Key key = byKey(completed.intent().key());
    transaction.delete(ACTIVE.key(completed.position()));
    Key slot =
        new Key(
            Key.Kind.COMPLETED_INTENTS, Long.toString(completed.position() % Retention.KEPT_ROWS));
    Optional<Decoder> occupant = transaction.get(slot).map(Decoder::new);
    if (occupant.isPresent()) {
      long position = occupant.get().number();
      if (position > completed.position()) {
        transaction.delete(key);
        return;
      }
      transaction.delete(byKey(occupant.get().text()));
    }
    transaction.put(slot, new Encoder().number(completed.position()).text(key.name()).finish());
    transaction.put(key, completed.encode());
  }

  @Override
  public List<Intent> active(Deadline deadline) {
    return table
        .transact(deadline, transaction -> ACTIVE.oldest(transaction, Integer.MAX_VALUE))
        .stream()
        .map(stored -> Numbered.decode(stored.value()).intent())
        .toList();
  }

  private static Key byKey(String key) {
    return new Key(Key.Kind.INTENT, key);
  }

  private static Key byScope(String scope) {
    return new Key(Key.Kind.INTENT_SCOPE, scope);
  }
}
