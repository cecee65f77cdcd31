package io.stillpoint.engine.deployment;

import io.stillpoint.api.bytes.Bytes;

/**
 * The part of a stored record that makes a server contact an endpoint, resolve a secret reference,
 * read a local path or delete a backup. A server acts on it only if its signer accepts it.
 *
 * @param key identifies the record, as KIND/ID. It is never used for another record
 * @param content one line of JSON with all that the operator has authorized, and no secret. It must
 *     be the same in every version of the server
 */
public record SensitiveRecord(String key, String content) {
  /** Returns the SHA-256 of the key and the content, in hexadecimal. */
  public String digest() {
    return Bytes.utf8(key + "\n" + content).sha256().hex();
  }
}
