package io.stillpoint.engine.access.role;

import io.stillpoint.engine.admin.RoleDefinition;
import io.stillpoint.engine.policy.Policy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A role with its parsed policies.
 *
 * @param id random and never reused, unlike the name
 * @param sessionEpoch what each session carries. Revoking the sessions changes it for good
 * @param trust empty if the role cannot be assumed
 */
public record DeclaredRole(
    String id,
    SessionEpoch sessionEpoch,
    String account,
    String name,
    List<Policy> policies,
    Optional<Policy> trust,
    Map<String, String> tags,
    Duration maxSession) {
  /** Returns why this server cannot evaluate one of the policies, which then denies everything. */
  public Optional<String> problem() {
    return Stream.concat(policies.stream(), trust.stream())
        .flatMap(policy -> policy.problem().stream())
        .findFirst();
  }

  public String arn() {
    return RoleDefinition.arnOf(account, name);
  }
}
