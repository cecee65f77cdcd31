package io.stillpoint.engine.deployment.masterkey;

import static io.stillpoint.engine.codec.FieldType.TEXT;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.codec.RecordCodec;
import io.stillpoint.engine.codec.UnreadableRecordException;
import io.stillpoint.engine.deployment.DeploymentId;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.deployment.MetadataCollection;
import io.stillpoint.engine.deployment.Rows;
import io.stillpoint.engine.deployment.SensitiveRecord;
import java.util.List;
import java.util.Optional;

/** Reads and writes the signatures of records. Blocks, and fails as {@link Metadata} does. */
public record SignatureRows(Metadata metadata, DeploymentId deploymentId) {
  static final MetadataCollection COLLECTION = MetadataCollection.SIGNATURES;

  List<StoredSignature> list() {
    return metadata.list(COLLECTION, "", this::decode);
  }

  public Optional<StoredSignature> find(String key) {
    return metadata.get(COLLECTION, key).map(this::decode);
  }

  /** Returns a signature without a MAC, which replaces any that the record has. */
  public StoredSignature prepare(SensitiveRecord record) {
    long revision = find(record.key()).map(StoredSignature::revision).orElse(0L);
    return new StoredSignature(deployment(), record.key(), record.digest(), "", revision);
  }

  /** Writes a signature if its row still has the signature's revision. */
  public void put(StoredSignature row) {
    Bytes value = codec(row.deployment(), row.key(), row.revision()).encode(row);
    metadata.call((store, deadline) ->
        row.revision() == 0
            ? Rows.of(store).create(COLLECTION, row.key(), value, deadline)
            : Rows.of(store).update(COLLECTION, row.key(), row.revision(), value, deadline));
  }

  void delete(String key) {
    metadata.delete(COLLECTION, key);
  }

  /** Turns a malformed row into a signature that no key has made. */
  private StoredSignature decode(VersionedRow row) {
    try {
      return codec(deployment(), row.key(), row.revision()).decode(row.value());
    } catch (UnreadableRecordException e) {
      return new StoredSignature(deployment(), row.key(), "", "", row.revision());
    }
  }

  public static RecordCodec<StoredSignature> codec(String deployment, String key, long revision) {
    return RecordCodec.json(
        "signature",
        fields ->
            new StoredSignature(
                deployment,
                key,
                fields.required("digest", TEXT, StoredSignature::digest),
                fields.required("mac", TEXT, StoredSignature::mac),
                revision));
  }

  private String deployment() {
    return deploymentId.get(Deadline.after(RecordSignatures.TIMEOUT));
  }
}
