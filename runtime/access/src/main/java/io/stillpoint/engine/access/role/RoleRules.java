package io.stillpoint.engine.access.role;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.RoleDefinition;
import io.stillpoint.engine.policy.ConditionKeys;
import io.stillpoint.engine.policy.Decision;
import io.stillpoint.engine.policy.InvalidPolicyException;
import io.stillpoint.engine.policy.Policy;
import io.stillpoint.engine.request.Role;
import io.stillpoint.protocol.error.Throwables;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks a role before it is saved. Names and durations follow <a
 * href="https://docs.aws.amazon.com/IAM/latest/APIReference/API_CreateRole.html">CreateRole</a>.
 */
final class RoleRules {
  /** The name of every trust policy. */
  static final String TRUST = "trust";

  private static final Duration SHORTEST_LIMIT = Duration.ofHours(1);
  private static final Duration LONGEST_LIMIT = Duration.ofHours(12);

  private RoleRules() {}

  /** Returns the role as it is stored, or throws {@link AdminException}. */
  static RoleDefinition check(RoleDefinition role, String region) {
    AccessSyntax.requireAccount(role.account());
    AccessSyntax.require(
        role.name(),
        "[\\w+=,.@-]{1,64}",
        "a role's name. Use up to 64 letters, digits and _+=,.@-");
    AccessSyntax.requireTags(role.tags());
    if (Role.named(role.name()).isPresent()) {
      throw new AdminException("'" + role.name() + "' is a built-in role. Choose another name.");
    } else if (role.policies().isEmpty()) {
      throw new AdminException("A role needs at least one policy. Add --policy.");
    } else if (role.maxSession().compareTo(SHORTEST_LIMIT) < 0
        || role.maxSession().compareTo(LONGEST_LIMIT) > 0) {
      throw new AdminException("--max-session must be from 1h to 12h.");
    }
    Map<String, String> policies = new TreeMap<>(role.policies());
    policies.replaceAll(
        (name, json) -> checkPolicy(Policy.Kind.IDENTITY, name, json, role.account(), region));
    return new RoleDefinition(
        role.account(),
        role.name(),
        policies,
        role.trust()
            .map(json -> checkPolicy(Policy.Kind.TRUST, TRUST, json, role.account(), region)),
        role.tags(),
        role.maxSession());
  }

  /** Tells the operator which parts of a saved role have no effect, or another one on AWS. */
  static List<String> notes(DeclaredRole role, List<Issuer> issuers) {
    Set<String> notes = new LinkedHashSet<>();
    for (Policy policy : Stream.concat(role.policies().stream(), role.trust().stream()).toList()) {
      notes.addAll(policy.notes());
      for (Decision.Source statement : policy.ignoredStatements()) {
        notes.add("Ignored " + statement.describe() + ", which matches no action of this server.");
      }
      policy.usedKeys().stream()
          .filter(ConditionKeys::isClaim)
          .map(key -> key.substring(0, key.lastIndexOf(':')))
          .filter(provider ->
              issuers.stream().map(Issuer::provider).noneMatch(provider::equalsIgnoreCase))
          .map(
              "The role uses claims of %s. No caller has them until issuer:add declares that issuer in the role's account."
                  ::formatted)
          .forEach(notes::add);
    }
    return List.copyOf(notes);
  }

  /** Returns the policy without its indentation, which would take half of the record's room. */
  private static String checkPolicy(
      Policy.Kind kind, String name, String json, String account, String region) {
    AccessSyntax.require(name, "[^\\p{C}{}]{1,128}", "a policy's name. Rename its file");
    try {
      Policy.parse(kind, name, json, account, region);
    } catch (InvalidPolicyException e) {
      throw new AdminException(Throwables.message(e));
    }
    // No JSON string spans lines.
    return json.lines().map(String::strip).collect(Collectors.joining());
  }
}
