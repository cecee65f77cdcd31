package io.stillpoint.server.metadata;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.EntryKey;
import java.util.Optional;

/**
 * The address of a value in the metadata table. The kind and the name select a partition.
 *
 * @param name a collection, a queue or a single object, depending on the kind
 * @param sort empty for a partition's only value, or for its own bookkeeping
 */
record Key(Kind kind, String name, Bytes sort) {
  /** Exists as long as the contents do, and so tells an empty store from an emptied table. */
  static final Key ANCHOR = new Key(Kind.ANCHOR, "");

  static final Key ROSTER = new Key(Kind.ROSTER, "");

  /** What a partition holds. The names are stored. */
  enum Kind {
    ANCHOR,
    ROSTER,
    ROWS,
    INTENT,
    INTENT_SCOPE,
    ACTIVE_INTENTS,
    COMPLETED_INTENTS,
    JOB_IDS,
    UNFINISHED_JOBS,
    DONE_JOBS,
    PUBLICATION_NAME,
    PUBLICATION
  }

  Key(Kind kind, String name) {
    this(kind, name, Bytes.EMPTY);
  }

  /** Returns the key of an entry. The roster outlasts a transfer, so it has a fixed prefix. */
  EntryKey toEntryKey(Header header) {
    long prefix = kind == Kind.ROSTER ? 0 : header.prefix();
    return new EntryKey(new Encoder().number(prefix).text(kind.name()).text(name).finish(), sort);
  }

  /** Reverses {@link #toEntryKey}, or returns empty if the entry belongs to other contents. */
  static Optional<Key> of(EntryKey entry, Header header) {
    Decoder in = new Decoder(entry.partition());
    long prefix = in.number();
    Kind kind = in.constant(Kind.class);
    return prefix == header.prefix() || kind == Kind.ROSTER
        ? Optional.of(new Key(kind, in.text(), entry.sort()))
        : Optional.empty();
  }

  Bytes encode() {
    return new Encoder().text(kind.name()).text(name).bytes(sort).finish();
  }

  static Key decode(Bytes stored) {
    Decoder in = new Decoder(stored);
    return new Key(in.constant(Kind.class), in.text(), in.bytes());
  }
}
