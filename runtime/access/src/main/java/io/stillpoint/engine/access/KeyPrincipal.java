package io.stillpoint.engine.access;

import io.stillpoint.engine.access.role.DeclaredRole;
import io.stillpoint.engine.access.role.RoleDirectory;
import io.stillpoint.engine.policy.ConditionKeys;
import io.stillpoint.engine.policy.IamArns;
import io.stillpoint.engine.policy.Policy;
import io.stillpoint.engine.policy.Principal;
import io.stillpoint.engine.policy.RequestContext;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Builds the principal of one access key, and keeps it until the key's role changes. Thread-safe.
 */
final class KeyPrincipal {
  /** A principal, and the declared role that it was built from, if any. */
  private record Built(Optional<DeclaredRole> role, Principal principal) {}

  private final StoredKey key;
  private volatile @Nullable Built last;

  KeyPrincipal(StoredKey key) {
    this.key = key;
  }

  /**
   * Returns empty if the key has expired or its role is gone. A principal without policies would
   * not do: it could assume the roles that trust it, including those that its own role had denied.
   */
  Optional<Principal> get(RoleDirectory roles, Instant now) {
    if (key.grant().hasExpired(now)) {
      return Optional.empty();
    } else if (key.grant().role() instanceof KeyRole.Declared declared) {
      return roles.findById(declared.id()).map(role -> cached(Optional.of(role)));
    }
    return Optional.of(cached(Optional.empty()));
  }

  private Principal cached(Optional<DeclaredRole> role) {
    Built built = last;
    if (built == null || !built.role().equals(role)) {
      built = new Built(role, build(role));
      last = built;
    }
    return built.principal();
  }

  /** A key has the condition keys of an IAM user. */
  private Principal build(Optional<DeclaredRole> role) {
    List<Policy> policies =
        key.grant().role() instanceof KeyRole.BuiltIn builtIn
            ? BuiltInPolicies.of(builtIn.role(), builtIn.tablePatterns())
            : role.orElseThrow().policies();
    String arn = IamArns.user(key.account(), key.name());
    Map<String, List<String>> values =
        Map.of(
            ConditionKeys.PRINCIPAL_ARN,
            List.of(arn),
            ConditionKeys.PRINCIPAL_ACCOUNT,
            List.of(key.account()),
            ConditionKeys.PRINCIPAL_TYPE,
            List.of("User"),
            ConditionKeys.USER_ID,
            List.of(key.id()),
            ConditionKeys.USER_NAME,
            List.of(key.name()),
            ConditionKeys.KEY_ROLE_ARN,
            List.of(IamArns.role(key.account(), key.grant().role().name())));
    RequestContext identity = name -> values.getOrDefault(name, List.of());
    Map<String, String> roleTags = role.map(DeclaredRole::tags).orElse(Map.of());
    return new Principal(
        key.name(),
        arn,
        policies,
        identity
            .or(RequestContext.ofTags(ConditionKeys.PRINCIPAL_TAG, key.grant().tags()))
            .or(RequestContext.ofTags(ConditionKeys.PRINCIPAL_TAG, roleTags)));
  }
}
