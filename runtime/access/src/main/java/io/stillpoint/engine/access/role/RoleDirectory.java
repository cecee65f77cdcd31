package io.stillpoint.engine.access.role;

import java.util.List;
import java.util.Optional;

/**
 * The roles and issuers that this server knows and that are not withdrawn. A role stays the same
 * object until it changes. Thread-safe, and never blocks.
 */
public interface RoleDirectory {
  Optional<DeclaredRole> findById(String id);

  Optional<DeclaredRole> findByName(String account, String name);

  List<Issuer> issuers(String account);
}
