package io.stillpoint.engine.admin;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Manages the roles and issuers that all servers share (IAM-6). Methods block, and throw {@link
 * AdminException}. While the metadata store is down, lists show what this server last knew.
 * Thread-safe.
 */
@ProviderType
public interface Roles {
  /**
   * Describes a role.
   *
   * @param problem why this server cannot evaluate one of its policies, which then denies
   *     everything
   */
  record Summary(String id, String arn, RoleDefinition definition, Optional<String> problem) {}

  /** How a saved definition relates to this deployment. */
  enum Standing {
    MISSING,
    PRESENT,
    DELETED,
    NAME_TAKEN
  }

  /** Adds a role or issuer under a new ID, and returns notes for the operator. */
  List<String> create(AccessDefinition definition);

  /**
   * Changes a role, also for its current keys and sessions, and returns notes for the operator.
   *
   * @param change must keep the account and name, and runs again if another server was faster
   */
  List<String> updateRole(String account, String name, UnaryOperator<RoleDefinition> change);

  /** Changes an issuer, as {@link #updateRole} changes a role. Its sessions continue. */
  void updateIssuer(String account, String url, UnaryOperator<IssuerDefinition> change);

  /** Deletes a role for good. A new role of the same name inherits no key and no session. */
  void deleteRole(String account, String name);

  /** Removes an issuer for good. */
  void removeIssuer(String account, String url);

  /** Ends all current sessions of a role. */
  void revokeSessions(String account, String name);

  /** Describes a role, or fails if there is none. */
  Summary describe(String account, String name);

  /** Lists the roles by account and name. */
  List<Summary> list();

  /** Lists the issuers by account and URL. */
  List<IssuerDefinition> issuers();

  /** Compares a lost deployment's role or issuer with those of this deployment. */
  Standing standingOf(String id, AccessDefinition saved);

  /**
   * Adds a {@link Standing#MISSING} definition under its former ID, so that restored access keys
   * find their role. Its former sessions do not return.
   */
  void restore(String id, AccessDefinition saved);
}
