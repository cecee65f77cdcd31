package io.stillpoint.engine.deployment.masterkey;

import io.stillpoint.api.bytes.Bytes;

/** A secret that is stored under the master key, such as that of an access key. */
public interface EncryptedSecret {
  String name();

  /** Returns a nonce followed by the ciphertext. */
  Bytes encryptedSecret();

  /** Returns what the encryption authenticates besides the secret. */
  Bytes associatedData();
}
