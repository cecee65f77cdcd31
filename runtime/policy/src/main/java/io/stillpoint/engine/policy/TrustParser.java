package io.stillpoint.engine.policy;

import io.stillpoint.protocol.json.Json;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the {@code Principal} of a trust policy's statement, whose other elements are given.
 *
 * @see <a
 *     href="https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_elements_principal.html">Principal</a>
 */
record TrustParser(String account, Effect effect, Set<String> actions, List<Condition> conditions) {
  private static final Pattern AWS =
      Pattern.compile(
          "arn:aws:(iam::\\d+:(root|(user|role)/NAME)|sts::\\d+:assumed-role/NAME/NAME)"
              .replace("NAME", "[\\w+=,.@-]+"));

  /** Roles and keys have no paths here. In AWS too, their names are unique in an account. */
  private static final Pattern PATH = Pattern.compile("(?<=:(user|role)/)[\\w+=,.@/-]+/");

  private static final Pattern FEDERATED =
      Pattern.compile("(?:arn:aws:iam::(\\d+):oidc-provider/)?(?!arn:|https?:)([^\\s*?${}]+)");

  Target.Principals parse(Element principal) {
    if (principal.json().equals(new Json.Str("*"))) {
      return new Target.Principals(Set.of(parseAws(principal)));
    }
    if (principal.find("Service").isPresent()) {
      throw principal
          .require("Service")
          .refuse(
              "no AWS service can assume a role here",
              "Remove this trust, and give the application a key with key:create --role, or a web identity");
    }
    principal.allowOnly(List.of("AWS", "Federated"));
    Set<String> arns = new HashSet<>();
    principal
        .nonEmptyMembers()
        .forEach((type, names) -> {
          for (Element name : names.list()) {
            arns.add(type.equals("AWS") ? parseAws(name) : parseFederated(name));
          }
        });
    if (principal.find("Federated").isPresent()) {
      requireOwnClaims(arns, principal);
    }
    return new Target.Principals(arns);
  }

  /** A Deny that misspelled the issuer in a key would never apply. */
  private void requireOwnClaims(Set<String> arns, Element principal) {
    for (Condition condition : conditions) {
      String key = condition.key();
      String issuer = IamArns.issuer(account, key.substring(0, key.lastIndexOf(':')));
      if (ConditionKeys.isClaim(key) && arns.stream().noneMatch(issuer::equalsIgnoreCase)) {
        throw principal.refuse(
            condition.label() + " tests a claim of another issuer",
            "Spell the issuer alike in both places");
      }
    }
  }

  private String parseAws(Element name) {
    String text = name.text();
    if (text.equals("*") && effect == Effect.DENY) {
      return text;
    }
    String arn = parseArn(name, account);
    requireOwnAccount(ArnPattern.Segments.of(arn).account(), name);
    return arn;
  }

  /** Returns the ARN of a principal of any account. The given account appears in the remedy. */
  static String parseArn(Element name, String account) {
    String text = name.text();
    String arn = text.matches("\\d+") ? IamArns.root(text) : PATH.matcher(text).replaceFirst("");
    if (!AWS.matcher(arn).matches()) {
      throw name.refuse(
          "the principal " + text + " is not supported",
          "Write arn:aws:iam::" + account + ": and then user/KEY, role/ROLE or root");
    }
    return arn;
  }

  private String parseFederated(Element name) {

    Matcher parts = FEDERATED.matcher(name.text());
    if (!parts.matches()) {
      throw name.refuse(
          name.text() + " is not an OpenID Connect issuer",
          "Write " + IamArns.issuer(account, "HOST/PATH"));
    }
    requireOwnAccount(Objects.requireNonNullElse(parts.group(1), account), name);
    String provider = parts.group(2);
    String subject = ConditionKeys.subject(provider);
    if (effect == Effect.ALLOW
        && actions.contains(Actions.WEB_IDENTITY)
        && conditions.stream().noneMatch(condition -> constrains(condition, subject))) {
      throw name.refuse(
          "the statement does not limit the issuer's subjects",
          "Add StringEquals or StringLike on "
              + provider
              + ":sub, with values that have no variable and that begin or end with fixed text");
    }
    return IamArns.issuer(account, provider);
  }

  private void requireOwnAccount(String named, Element name) {
    if (!named.equals(account)) {
      throw name.refuse(
          "the principal belongs to another account",
          "Write " + account + ", or create the role with --account " + named);
    }
  }

  private static boolean constrains(Condition condition, String key) {
    Operator operator = condition.operator();
    return condition.key().equals(key)
        && operator.comparison().startsWith("String")
        && !operator.negated()
        && !operator.ifExists()
        && operator.quantifier() != Operator.Quantifier.ALL_VALUES
        && condition.operands().stream().allMatch(TrustParser::isSpecific);
  }

  /** A caller can choose the value of a variable such as {@code ${sts:RoleSessionName}}. */
  private static boolean isSpecific(String subject) {
    return !subject.contains("${") && !subject.matches("(?s)[*?](.*[*?])?");
  }
}
