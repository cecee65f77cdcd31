package io.stillpoint.engine.access;

import io.stillpoint.engine.policy.ConditionKeys;
import io.stillpoint.engine.policy.IamArns;
import io.stillpoint.engine.policy.Policy;
import io.stillpoint.engine.policy.Principal;
import io.stillpoint.engine.request.Role;
import io.stillpoint.protocol.json.JsonWriter;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Expresses the three built-in roles as policies. They allow no action of STS.
 *
 * <p>Table patterns become a condition on the table's name. An ARN would not do: its wildcards also
 * match slashes, so {@code table/*-test} covers {@code table/Payroll/index/by-test}.
 */
public final class BuiltInPolicies {
  private static final List<String> READS =
      List.of(
          "Get*",
          "BatchGetItem",
          "Query",
          "Scan",
          "SearchVectors",
          "PartiQLSelect",
          "Describe*",
          "List*");
  private static final List<String> WRITES =
      List.of(
          "PutItem",
          "UpdateItem",
          "DeleteItem",
          "ConditionCheckItem",
          "BatchWriteItem",
          "PartiQL*");

  /** The actions whose requests need not name a table. */
  private static final List<String> ACCOUNT_WIDE =
      List.of("List*", "DescribeLimits", "DescribeEndpoints");

  private static final List<Policy> EVERYTHING = of(Role.ADMIN, List.of());

  private BuiltInPolicies() {}

  /**
   * Returns a role's policies, which suit every account and region.
   *
   * @param tablePatterns table names in which {@code *} matches any characters; empty for all
   *     tables
   */
  public static List<Policy> of(Role role, List<String> tablePatterns) {
    List<String> actions =
        switch (role) {
          case READ_ONLY -> READS;
          case READ_WRITE -> Stream.concat(READS.stream(), WRITES.stream()).toList();
          case ADMIN -> List.of("*");
        };
    JsonWriter out = new JsonWriter().object().member("Version", "2012-10-17");
    out.name("Statement").array();
    allow(out, actions, "StringLike", tablePatterns);
    allow(out, ACCOUNT_WIDE, "StringLikeIfExists", tablePatterns);
    String json = out.endArray().endObject().toBytes().utf8();
    return List.of(Policy.parse(Policy.Kind.IDENTITY, role.toString(), json, "", ""));
  }

  /** Returns a principal that has a built-in role but no access key. */
  public static Principal principal(
      String account, String name, Role role, List<String> tablePatterns) {
    return keyless(account, name, IamArns.user(account, name), of(role, tablePatterns));
  }

  /** Returns an account's root, whom only a resource policy can deny anything. */
  public static Principal root(String account, String name) {
    return keyless(account, name, IamArns.root(account), EVERYTHING);
  }

  private static Principal keyless(String account, String name, String arn, List<Policy> policies) {
    Map<String, List<String>> keys =
        Map.of(
            ConditionKeys.PRINCIPAL_ARN,
            List.of(arn),
            ConditionKeys.PRINCIPAL_ACCOUNT,
            List.of(account));
    return new Principal(name, arn, policies, key -> keys.getOrDefault(key, List.of()));
  }

  private static void allow(
      JsonWriter out, List<String> actions, String operator, List<String> tablePatterns) {
    out.object().member("Effect", "Allow").member("Resource", "*").name("Action").array();
    actions.forEach(action -> out.value("dynamodb:" + action));
    out.endArray();
    if (!tablePatterns.isEmpty()) {
      out.name("Condition").object().name(operator).object().name(ConditionKeys.TABLE_NAME).array();
      tablePatterns.forEach(out::value);
      out.endArray().endObject().endObject();
    }
    out.endObject();
  }
}
