package io.stillpoint.engine.deployment.masterkey;

import io.stillpoint.api.storage.Deadline;
import java.util.Optional;

/** Shows which master key the deployment uses, so that no server introduces a second one. */
public interface SecretsInUse {
  /** Returns the secret that a rotation converts first, if there is any. Blocks. */
  Optional<? extends EncryptedSecret> first(Deadline deadline);
}
