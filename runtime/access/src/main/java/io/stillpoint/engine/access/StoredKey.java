package io.stillpoint.engine.access;

import static io.stillpoint.engine.codec.FieldType.HEX;
import static io.stillpoint.engine.codec.FieldType.LONG;
import static io.stillpoint.engine.codec.FieldType.TEXT;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.engine.codec.FieldType;
import io.stillpoint.engine.codec.Layout;
import io.stillpoint.engine.codec.RecordCodec;
import io.stillpoint.engine.codec.UnreadableRecordException;
import io.stillpoint.engine.deployment.masterkey.EncryptedSecret;
import io.stillpoint.engine.deployment.masterkey.MasterKey;
import java.io.IOException;
import java.time.Instant;

/**
 * An access key as the metadata store holds it, under the key's name.
 *
 * @param id the access key ID
 * @param encryptedSecret the secret under the master key; empty once the key is revoked
 * @param revision the revision of the row, or 0 if not yet stored
 */
public record StoredKey(
    String id, String account, Grant grant, Instant created, Bytes encryptedSecret, long revision)
    implements EncryptedSecret {
  private static final int FORMAT = 3;
  private static final FieldType<Instant> EPOCH_SECONDS =
      LONG.as("a time", Instant::ofEpochSecond, Instant::getEpochSecond);

  @Override
  public String name() {
    return grant.keyName();
  }

  public boolean isRevoked() {
    return encryptedSecret.isEmpty();
  }

  StoredKey encrypt(MasterKey master, String secret) {
    return withSecret(master.encrypt(this, secret));
  }

  Credential decrypt(MasterKey master) throws IOException {
    return new Credential(this, master.secret(this));
  }

  StoredKey withSecret(Bytes encrypted) {
    return new StoredKey(id, account, grant, created, encrypted, revision);
  }

  /** Returns what the encryption authenticates, so that editing the row cannot widen the grant. */
  @Override
  public Bytes associatedData() {
    String granted = RecordCodec.json("grant", Grant.layout(name())).encode(grant).utf8();
    return Bytes.utf8(String.join("\n", id, account, name(), granted));
  }

  Bytes encode() {
    return codec(name(), revision).encode(this);
  }

  /** Throws {@link UnreadableRecordException} if the row is damaged or has an unknown format. */
  static StoredKey decode(VersionedRow row) {
    return codec(row.key(), row.revision()).decode(row.value());
  }

  private static RecordCodec<StoredKey> codec(String name, long revision) {
    return RecordCodec.json("access key", layout(name, revision));
  }

  static Layout<StoredKey> layout(String name, long revision) {
    return fields -> {
      fields.format("format", FORMAT);
      return new StoredKey(
          fields.required("id", TEXT, StoredKey::id),
          fields.required("account", TEXT, StoredKey::account),
          fields.inline(Grant.layout(name), StoredKey::grant),
          fields.required("created", EPOCH_SECONDS, StoredKey::created),
          fields.required("secret", HEX, StoredKey::encryptedSecret),
          revision);
    };
  }
}
