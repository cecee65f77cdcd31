package io.stillpoint.engine.deployment.masterkey;

import io.stillpoint.api.storage.Deadline;
import java.util.List;
import java.util.Optional;

/** Shows which master key the deployment uses, so that no server introduces a second one. */
public interface SecretsInUse {
  /** Returns the secrets of the active access keys, in the order of a rotation. Blocks. */
  List<? extends EncryptedSecret> active(Deadline deadline);

  /** Revokes an active access key. Its row stays, so requests must still be signed. Blocks. */
  void revoke(String name, Deadline deadline);

  /** Returns the secret that a rotation converts first, if there is any. Blocks. */
  default Optional<? extends EncryptedSecret> first(Deadline deadline) {
    return active(deadline).stream().findFirst();
  }
}
