package io.stillpoint.engine.admin;

import io.stillpoint.engine.policy.IamArns;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A role, with its policies in AWS's JSON.
 *
 * @param policies the identity policies, by the names that decisions show
 * @param trust empty if only access keys use the role
 */
public record RoleDefinition(
    String account,
    String name,
    Map<String, String> policies,
    Optional<String> trust,
    Map<String, String> tags,
    Duration maxSession)
    implements AccessDefinition {
  public RoleDefinition {
    policies = Collections.unmodifiableMap(new TreeMap<>(policies));
    tags = Collections.unmodifiableMap(new TreeMap<>(tags));
  }

  public static String subjectOf(String account, String name) {
    return "role/" + account + "/" + name;
  }

  public static String arnOf(String account, String name) {
    return IamArns.role(account, name);
  }

  @Override
  public String subject() {
    return subjectOf(account, name);
  }

  @Override
  public String details() {
    return "role %s of account %s with the policies %s, the trust %s, the tags %s and sessions of up to %d s"
        .formatted(name, account, policies, trust.orElse("{}"), tags, maxSession.toSeconds());
  }
}
