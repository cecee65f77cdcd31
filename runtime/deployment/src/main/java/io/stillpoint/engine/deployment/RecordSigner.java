package io.stillpoint.engine.deployment;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Authenticates {@link SensitiveRecord}s with the master key, so that write access to a database
 * gives no access to a server's files or credentials. Methods block, and fail as those of {@link
 * Metadata} do. Implementations are thread-safe.
 */
public interface RecordSigner {
  /**
   * Signs records that an operator is creating, before they are stored. Generates the master key if
   * there is none.
   *
   * @throws io.stillpoint.protocol.error.ServiceException VALIDATION if this server's master key is
   *     unusable, or is not the one that the deployment uses
   */
  void sign(List<SensitiveRecord> records);

  /** Returns why this server must not act on a record, with the remedy, or empty if it may. */
  Optional<String> findProblem(SensitiveRecord record);

  /** Withdraws the signature of a record that is no longer needed. Idempotent. */
  void revoke(String key);

  /**
   * Sets where the stored records of a kind come from, so that an operator can confirm those that
   * lack a signature. Does not block.
   */
  void register(String kind, Supplier<List<SensitiveRecord>> records);
}
