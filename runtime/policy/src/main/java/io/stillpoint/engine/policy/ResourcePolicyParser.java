package io.stillpoint.engine.policy;

import io.stillpoint.protocol.json.Json;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Checks the elements that relate a resource policy's statement to its table or stream.
 *
 * @param arn that of the table or stream
 * @see <a
 *     href="https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/access-control-resource-based.html">Using
 *     resource-based policies for DynamoDB</a>
 */
record ResourcePolicyParser(String arn) {
  private static final Pattern VARIABLE = Pattern.compile("\\$\\{[^{}]*}");

  /**
   * Returns those of a statement's principals that can send requests here. The others, such as
   * another account or an AWS service, are valid but match nobody.
   */
  Target.Principals parsePrincipals(Element principal, Effect effect) {
    if (principal.json().equals(new Json.Str("*"))) {
      return Target.Principals.EVERYONE;
    }
    principal.allowOnly(List.of("AWS", "Service", "Federated", "CanonicalUser"));
    String account = ArnPattern.Segments.of(arn).account();
    Set<String> arns = new HashSet<>();
    principal
        .nonEmptyMembers()
        .forEach((type, names) -> {
          for (Element name : names.list()) {
            String text = name.text();
            if (type.equals("AWS")) {
              arns.add(text.equals("*") ? text : TrustParser.parseArn(name, account));
            }
          }
        });
    arns.removeIf(
        each -> !each.equals("*") && !ArnPattern.Segments.of(each).account().equals(account));
    if (effect == Effect.ALLOW) {
      // An Allow for the account leaves the decision to the policies of its keys and roles.
      arns.remove(IamArns.root(account));
    }
    return new Target.Principals(arns);
  }

  /** Refuses the ARN of another resource, for which this policy is never consulted. */
  void requireOwn(Element resource) {
    String pattern = VARIABLE.matcher(resource.text()).replaceAll("*");
    boolean isStream = arn.contains("/stream/");
    String table = pattern.replaceFirst("/(index/.*|index\\*|\\*)$", "");
    if (!covers(pattern) && (isStream || !covers(table))) {
      throw resource.refuseName(
          "the ARN names another resource",
          "Write " + arn + (isStream ? "" : ", or the ARN of one of its indexes"));
    }
  }

  private boolean covers(String pattern) {
    return ArnPattern.compile(Wildcard.quoteBackslashes(pattern)).test(arn);
  }
}
