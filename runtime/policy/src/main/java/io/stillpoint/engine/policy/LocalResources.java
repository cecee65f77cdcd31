package io.stillpoint.engine.policy;

import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Refuses the ARNs of tables and roles that cannot exist on this server. Suppose a policy from AWS
 * allows {@code *} and denies a table in {@code eu-west-1}: in another region, it would deny
 * nothing.
 */
record LocalResources(String account, String region) {
  private static final Pattern DYNAMODB_RESOURCE =
      Pattern.compile("(?s)(table/.|global-table/.|table\\*|\\*|\\$\\{).*");
  private static final Pattern VARIABLE = Pattern.compile("\\$\\{[^{}]*}");

  void check(Element element) {
    ArnPattern.requireArn(element);
    ArnPattern.Segments arn = ArnPattern.Segments.of(element.text());
    if ((arn.partition() + arn.service() + arn.region() + arn.account()).contains("${")) {
      throw element.refuse(
          "a variable can only follow an ARN's fifth colon", "Replace it with its value or *");
    }
    boolean dynamodb = matches(arn.service().toLowerCase(Locale.ROOT), "dynamodb");
    if (!dynamodb && !matches(arn.service().toLowerCase(Locale.ROOT), "iam")) {
      ServiceNames.refuseMisspelling(element, arn.service());
      return;
    }
    boolean regional = dynamodb && !arn.resource().startsWith("global-table/");
    require(element, "partition", arn.partition(), "aws");
    require(element, "service", arn.service(), dynamodb ? "dynamodb" : "iam");
    require(element, "region", arn.region(), regional ? region : "");
    require(element, "account", arn.account(), account);
    if (arn.service().equals("dynamodb") && !DYNAMODB_RESOURCE.matcher(arn.resource()).matches()) {
      throw element.refuseName(
          "DynamoDB has no resource " + arn.resource(), "End the ARN with table/NAME or *");
    }
    if (!dynamodb && hasRolePath(arn.resource())) {
      throw element.refuseName("roles have no paths here", "End the ARN with role/NAME");
    }
  }

  /** The slash in a variable, such as that of a tag, is no part of a path. */
  private static boolean hasRolePath(String resource) {
    return resource.startsWith("role/")
        && VARIABLE.matcher(resource).replaceAll("").lastIndexOf('/') > "role".length();
  }

  private static void require(Element element, String segment, String pattern, String own) {
    if (!matches(pattern, own)) {
      String alternative =
          switch (segment) {
            case "region" -> ", or change the server's setting region";
            case "account" -> ", or create the role with --account";
            default -> "";
          };
      throw element.refuseName(
          "the ARN names another %s, \"%s\"".formatted(segment, pattern),
          "Replace that with \"%s\" or *%s".formatted(own, alternative));
    }
  }

  private static boolean matches(String pattern, String text) {
    return new Wildcard(Wildcard.quoteBackslashes(pattern)).matches(text);
  }
}
