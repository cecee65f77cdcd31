package io.stillpoint.engine.admin;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Manages the credentials with which operators use any server remotely (OPS-20). Unless noted,
 * methods block and throw {@link AdminException}. Thread-safe.
 */
@ProviderType
public interface Operators {
  /** Begins every token. */
  String TOKEN_PREFIX = "spo_";

  /** Describes a credential, without its token. */
  record Operator(String name, Set<Permission> permissions, Instant created) {}

  /** Creates a credential, and returns its token, which cannot be retrieved again. */
  String create(String name, Set<Permission> permissions);

  /** Revokes a credential for good. Its name can be used again. */
  void revoke(String name);

  /** Lists the credentials by name, as this server last knew them if the metadata store is down. */
  List<Operator> list();

  /**
   * Returns the permissions of all that {@link #revoke} would end. After a restore, that can be
   * more than is listed.
   */
  Set<Permission> permissionsOf(String name);

  /** Learns of the other servers' changes now, unless the metadata store is down. Never fails. */
  void refresh();

  /** Returns the owner of a token, according to this server's copy. Does not block. */
  Optional<Operator> authenticate(String token);
}
