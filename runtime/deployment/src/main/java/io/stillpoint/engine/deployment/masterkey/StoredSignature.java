package io.stillpoint.engine.deployment.masterkey;

import io.stillpoint.api.bytes.Bytes;

/**
 * The signature of a sensitive record. It is kept apart from the record, so that a rotation can
 * renew it without knowing where or in which format the record is stored.
 *
 * @param deployment this server's own deployment ID, which is signed but not stored with the
 *     signature
 * @param key the record's key
 * @param digest the record's digest
 * @param revision the revision of the row, or 0 if not yet stored
 */
public record StoredSignature(
    String deployment, String key, String digest, String mac, long revision) {
  Bytes signedData() {
    return Bytes.utf8(String.join("\n", deployment, key, digest));
  }

  public StoredSignature withMac(String newMac) {
    return new StoredSignature(deployment, key, digest, newMac, revision);
  }
}
