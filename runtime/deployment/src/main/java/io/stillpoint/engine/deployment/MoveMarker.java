package io.stillpoint.engine.deployment;

import static io.stillpoint.engine.codec.FieldType.TEXT;
import static io.stillpoint.engine.codec.FieldType.enumOf;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.codec.RecordCodec;
import io.stillpoint.server.metadata.GenericStore;
import java.util.Optional;

/**
 * The row that marks a metadata store as part of a move. Only a store without one is ever used.
 *
 * @param peer the instance at the other end of the move
 * @param peerStore the {@linkplain StoreIdentity#position position} of the store there
 * @param revision the revision of the row, or 0 if not yet stored
 */
record MoveMarker(State state, String peer, String peerStore, long revision) {
  static final String KEY = GenericStore.MOVE_KEY;

  enum State {
    /** The source before the commit point. Deleting the marker aborts the move. */
    LEAVING,
    /** The source after the commit point. */
    MOVED,
    /** The target, until a server has seen the source's commit. */
    INCOMING
  }

  static Optional<MoveMarker> read(CoordinationStore store, Deadline deadline) {
    return Rows.of(store).get(StoreIdentity.COLLECTION, KEY, deadline).map(MoveMarker::decode);
  }

  static MoveMarker decode(VersionedRow row) {
    return codec(row.revision()).decode(row.value());
  }

  Bytes encode() {
    return codec(revision).encode(this);
  }

  private static RecordCodec<MoveMarker> codec(long revision) {
    return RecordCodec.json(
        "move marker",
        fields ->
            new MoveMarker(
                fields.required("state", enumOf(State.class), MoveMarker::state),
                fields.required("peer", TEXT, MoveMarker::peer),
                fields.required("peerStore", TEXT, MoveMarker::peerStore),
                revision));
  }

  /** Deletes the marker, or throws {@code StaleRevisionException} if it has changed. */
  void delete(CoordinationStore store, Deadline deadline) {
    Rows.of(store).delete(StoreIdentity.COLLECTION, KEY, revision, deadline);
  }
}
