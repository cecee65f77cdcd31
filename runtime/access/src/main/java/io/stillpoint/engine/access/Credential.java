package io.stillpoint.engine.access;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.access.role.RoleDirectory;
import io.stillpoint.engine.policy.Principal;
import java.time.Instant;
import java.util.Optional;

/** An access key with its decrypted secret. Thread-safe. */
public final class Credential {
  private final StoredKey key;
  private final SigningSecret secret;
  private final KeyPrincipal principal;

  Credential(StoredKey key, String secret) {
    this.key = key;
    this.secret = new SigningSecret(secret);
    principal = new KeyPrincipal(key);
  }

  /** Creates a key with a random secret, which is stored nowhere. */
  public static Credential temporary(String account, Grant grant) {
    return new Credential(
        new StoredKey("TEMPORARY", account, grant, Instant.EPOCH, Bytes.EMPTY, 0),
        SigningSecret.generate());
  }

  public StoredKey key() {
    return key;
  }

  /** Returns empty if the key has expired or its role is gone. Does not block. */
  public Optional<Principal> principal(RoleDirectory roles, Instant now) {
    return principal.get(roles, now);
  }

  String secret() {
    return secret.text();
  }

  public SigningSecret signingSecret() {
    return secret;
  }

  /** Returns false if the secret came from this server's environment instead of the store. */
  boolean isDecrypted() {
    return !key.encryptedSecret().isEmpty();
  }
}
