package io.stillpoint.engine.access.session;

import static io.stillpoint.engine.codec.FieldType.TEXT;
import static io.stillpoint.engine.codec.FieldType.listOf;
import static io.stillpoint.engine.codec.FieldType.mapOf;

import io.stillpoint.engine.access.role.DeclaredRole;
import io.stillpoint.engine.codec.Layout;
import io.stillpoint.engine.policy.ConditionKeys;
import io.stillpoint.engine.policy.IamArns;
import io.stillpoint.engine.policy.InvalidPolicyException;
import io.stillpoint.engine.policy.Policy;
import io.stillpoint.engine.policy.Principal;
import io.stillpoint.engine.policy.RequestContext;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What distinguishes a session from the other sessions of its role.
 *
 * @param tags these override the role's tags
 * @param policy the JSON of the session policy
 * @param claims those of a web identity, by their condition keys
 */
public record SessionIdentity(
    String name,
    Map<String, String> tags,
    Optional<String> policy,
    Map<String, List<String>> claims) {
  private static final String POLICY_NAME = "session";

  static final Layout<SessionIdentity> LAYOUT =
      fields ->
          new SessionIdentity(
              fields.required("name", TEXT, SessionIdentity::name),
              fields.required("tags", mapOf(TEXT), SessionIdentity::tags),
              fields.optionalText("policy", SessionIdentity::policy),
              fields.required("claims", mapOf(listOf(TEXT)), SessionIdentity::claims));

  /**
   * Returns the session's principal. Its keys follow "AWS global condition context keys" in the IAM
   * User Guide, where {@code aws:PrincipalArn} names the role and not the session.
   */
  public Principal principal(DeclaredRole role, Instant issued, String region) {
    List<Policy> policies = new ArrayList<>(role.policies());
    policy
        .map(json ->
            Policy.parseStored(Policy.Kind.SESSION, POLICY_NAME, json, role.account(), region))
        .ifPresent(policies::add);
    Map<String, List<String>> keys = new HashMap<>(claims);
    keys.put(ConditionKeys.PRINCIPAL_ARN, List.of(role.arn()));
    keys.put(ConditionKeys.PRINCIPAL_ACCOUNT, List.of(role.account()));
    keys.put(ConditionKeys.PRINCIPAL_TYPE, List.of("AssumedRole"));
    keys.put(ConditionKeys.USER_ID, List.of(role.id() + ":" + name));
    keys.put(ConditionKeys.TOKEN_ISSUE_TIME, List.of(issued.toString()));
    RequestContext own = key -> keys.getOrDefault(key, List.of());
    return new Principal(
        role.name() + "/" + name,
        IamArns.session(role.account(), role.name(), name),
        List.copyOf(policies),
        own.or(RequestContext.ofTags(ConditionKeys.PRINCIPAL_TAG, tags))
            .or(RequestContext.ofTags(ConditionKeys.PRINCIPAL_TAG, role.tags())));
  }

  /** Throws {@link InvalidPolicyException} if the session has a policy that cannot be evaluated. */
  public void checkPolicy(String account, String region) {
    policy.ifPresent(json -> Policy.parse(Policy.Kind.SESSION, POLICY_NAME, json, account, region));
  }
}
