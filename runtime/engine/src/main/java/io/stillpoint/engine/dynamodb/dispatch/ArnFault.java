package io.stillpoint.engine.dynamodb.dispatch;

import io.stillpoint.protocol.validation.Constraint;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Why an ARN cannot name a table on this server. DynamoDB reports the first that applies. */
enum ArnFault {
  FORMAT("Valid ARN format is " + ArnFault.TEMPLATE),
  PARTITION("Invalid AWS partition"),
  VENDOR("Invalid vendor code"),
  REGION("Invalid AWS region"),
  ACCOUNT("Invalid subscriber ID"),
  RESOURCE_TYPE("Invalid resource type"),
  SHORT_NAME("Table name of ARN must have length greater than or equal to 3"),
  LONG_NAME("Table name of ARN must have length less than or equal to 255"),
  NAME_PATTERN(
      "Table name of ARN must satisfy regular expression pattern: " + Constraint.NAME_PATTERN);

  /** How DynamoDB's messages describe a valid ARN. */
  static final String TEMPLATE =
      "'arn:<awsPartition>:<vendor>:<region>:<subscriber>:resourceType/resourceName', where Resource"
          + " name must have length less than or equal to 255, Resource name must have length greater"
          + " than or equal to 3, Resource name must satisfy regular expression pattern: "
          + Constraint.NAME_PATTERN;

  private static final Pattern SEGMENTS =
      Pattern.compile(
          "arn:(?<partition>[^:]++):(?<vendor>[^:]++):(?<region>[^:]++):(?<account>[^:]*+):"
              + "(?<type>[^/]++)/(?<name>[^/]++)");
  private static final Pattern ACCOUNT_ID = Pattern.compile("[0-9]{12}");
  private static final Pattern NAME = Pattern.compile(Constraint.NAME_PATTERN);

  /** How the names of a partition's regions begin. */
  private static final Map<String, String> REGION_PREFIXES =
      Map.of(
          // The ARNs that this server returns are in this partition, whatever its region.
          "aws", "",
          "aws-cn", "cn-",
          "aws-us-gov", "us-gov-",
          "aws-eusc", "eusc-",
          "aws-iso", "us-iso-",
          "aws-iso-b", "us-isob-",
          "aws-iso-e", "eu-isoe-",
          "aws-iso-f", "us-isof-");

  private final String message;

  ArnFault(String message) {
    this.message = message;
  }

  String message() {
    return message;
  }

  /** Returns the first fault of a table's ARN. The account may be anybody's. */
  static Optional<ArnFault> find(String arn, Predicate<String> isLocalRegion) {
    Matcher segments = SEGMENTS.matcher(arn);
    if (!segments.matches()) {
      return Optional.of(FORMAT);
    }
    for (ArnFault fault : values()) {
      if (fault.appliesTo(segments, isLocalRegion)) {
        return Optional.of(fault);
      }
    }
    return Optional.empty();
  }

  private boolean appliesTo(Matcher arn, Predicate<String> isLocalRegion) {
    return switch (this) {
      case FORMAT -> false;
      case PARTITION -> !hasRegion(arn.group("partition"), arn.group("region"));
      case VENDOR -> !arn.group("vendor").equals("dynamodb");
      case REGION -> !isLocalRegion.test(arn.group("region"));
      case ACCOUNT -> !ACCOUNT_ID.matcher(arn.group("account")).matches();
      case RESOURCE_TYPE -> !arn.group("type").equals("table");
      case SHORT_NAME -> arn.group("name").length() < 3;
      case LONG_NAME -> arn.group("name").length() > 255;
      case NAME_PATTERN -> !NAME.matcher(arn.group("name")).matches();
    };
  }

  private static boolean hasRegion(String partition, String region) {
    String prefix = REGION_PREFIXES.get(partition);
    return prefix != null && region.startsWith(prefix);
  }
}
