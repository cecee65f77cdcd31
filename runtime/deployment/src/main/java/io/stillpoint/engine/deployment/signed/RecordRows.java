package io.stillpoint.engine.deployment.signed;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.engine.codec.UnreadableRecordException;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.deployment.MetadataCollection;
import io.stillpoint.engine.deployment.SensitiveRecord;
import io.stillpoint.engine.deployment.masterkey.MasterKey;
import io.stillpoint.engine.deployment.masterkey.RecordSignatures;
import io.stillpoint.protocol.error.ServiceException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and writes the record's rows in the metadata store. Blocks, and fails as {@link Metadata}
 * does.
 *
 * <p>A withdrawal has a row of its own until a revision includes it. That is how it reaches the
 * other servers while the record cannot be changed.
 */
record RecordRows(Metadata metadata, RecordSignatures signatures) {
  static final String KIND = "deployment";
  static final MetadataCollection COLLECTION = MetadataCollection.DEPLOYMENT;
  static final String KEY = "record";

  /**
   * Sorts before {@link #KEY}, so that a listing cannot miss a withdrawal that moves into the
   * record.
   */
  private static final String PENDING = "pending/";

  private static final String SECRET = "secret";
  private static final Logger LOG = LoggerFactory.getLogger(RecordRows.class);

  /**
   * The rows as they were read. Nothing is verified.
   *
   * @param revision {@link Revision#NONE} without a row; empty if the row is unreadable
   * @param secret authenticates only {@link SavedWithdrawals}
   */
  record Stored(
      Optional<VersionedRow> row,
      Optional<Revision> revision,
      List<Withdrawal> pending,
      Optional<Bytes> secret) {
    Set<Withdrawal> withdrawn() {
      return revision.orElse(Revision.NONE).content().without(pending).withdrawn();
    }

    /** Returns what must be signed, if there is a readable row. */
    Optional<SensitiveRecord> sensitive() {
      return row.flatMap(found -> revision.map(read -> RecordRows.sensitive(read, found.value())));
    }
  }

  Stored read() {
    List<VersionedRow> rows = metadata.list(COLLECTION, "", Function.identity());
    Optional<VersionedRow> row = rows.stream().filter(each -> each.key().equals(KEY)).findAny();
    return new Stored(
        row,
        row.isEmpty() ? Optional.of(Revision.NONE) : decode(row.get()),
        rows.stream()
            .map(VersionedRow::key)
            .filter(key -> key.startsWith(PENDING))
            .flatMap(key -> Withdrawal.parse(key.substring(PENDING.length())).stream())
            .toList(),
        rows.stream()
            .filter(each -> each.key().equals(SECRET))
            .map(each -> each.value().sha256())
            .findAny());
  }

  private static Optional<Revision> decode(VersionedRow row) {
    try {
      return Optional.of(DeploymentFormat.REVISION.decode(row.value()))
          .filter(stored -> stored.id().matches("[0-9a-f-]{36}"));
    } catch (UnreadableRecordException e) {
      return Optional.empty();
    }
  }

  /**
   * Signs first, so that a crash never leaves an unsigned record. Returns false if another server
   * was faster.
   */
  boolean tryReplace(Stored read, Revision next, Consumer<List<SensitiveRecord>> signer) {
    Bytes value = DeploymentFormat.REVISION.encode(next);
    try {
      signer.accept(List.of(sensitive(next, value)));
      metadata.replace(COLLECTION, KEY, read.row(), value);
    } catch (StaleRevisionException e) {
      return false;
    }
    read.revision()
        .filter(old -> old.exists() && !old.id().equals(next.id()))
        .ifPresent(this::deleteSignature);
    signAgainIfLost(sensitive(next, value), signer);
    return true;
  }

  /** A failover between the two writes can lose the signature, and still accept the record. */
  private void signAgainIfLost(SensitiveRecord written, Consumer<List<SensitiveRecord>> signer) {
    try {
      // In this order, because a server that replaces the record deletes its signature afterward.
      if (signatures.findProblem(written).isPresent()
          && read().sensitive().equals(Optional.of(written))) {
        signer.accept(List.of(written));
      }
    } catch (StorageException | ServiceException e) {
      LOG.debug("Cannot check the signature; recover reports a missing one: {}", e.getMessage());
    }
  }

  /** Keeps a server that has no later copy, such as a new one, from accepting a revision. */
  void deleteSignature(Revision revision) {
    try {
      signatures.revoke(signatureKey(revision));
    } catch (StorageException | ServiceException e) {
      LOG.debug("An unused signature stays in the metadata store: {}", e.getMessage());
    }
  }

  void addSecret() {
    metadata.add(COLLECTION, SECRET, Bytes.utf8(MasterKey.generate()));
  }

  void addPending(Withdrawal withdrawal) {
    metadata.add(COLLECTION, PENDING + withdrawal, Bytes.utf8("{}"));
  }

  void deletePending(Withdrawal withdrawal) {
    metadata.delete(COLLECTION, PENDING + withdrawal);
  }

  private static SensitiveRecord sensitive(Revision revision, Bytes stored) {
    return new SensitiveRecord(signatureKey(revision), stored.utf8());
  }

  private static String signatureKey(Revision revision) {
    return KIND + "/" + revision.id();
  }
}
