package io.stillpoint.migration;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.format.table.TableMigration;
import io.stillpoint.migration.admin.Migrations.Request;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks the options of {@code migration:start}, and fills in their defaults. An empty option is
 * one that the operator has left out. Contacts nothing, and throws {@link AdminException}.
 */
record SourceOptions(Request request) {
  private static final String ENDPOINT =
      "https?://([A-Za-z0-9.-]+|\\[[\\p{XDigit}:]+])(:\\d{1,5})?/?";

  /** DynamoDB's own endpoints, from which the region and the endpoint of its streams follow. */
  private static final Pattern AMAZON_ENDPOINT =
      Pattern.compile(
          "https://(?<host>dynamodb\\.(?<region>[a-z0-9-]+)\\."
              + "(?<domain>amazonaws\\.com(?:\\.cn)?|api\\.aws))");

  /** The domain of DynamoDB's dual-stack endpoints, whose streams are named differently. */
  private static final String DUAL_STACK_DOMAIN = "api.aws";

  /** Other servers need some region in the signature, but usually accept any. */
  private static final String DEFAULT_REGION = "us-east-1";

  /** Checks the form of each option, and that the options fit together. */
  void validate() {
    require(request.account().matches("\\d{12}"), "An account ID has 12 digits.");
    require(
        request.endpoint().matches(ENDPOINT) && isEmptyOr(request.streamsEndpoint(), ENDPOINT),
        "An endpoint is a URL without a path, such as https://dynamodb.eu-west-1.amazonaws.com or http://10.0.0.5:8000.");
    require(isEmptyOr(request.region(), "[\\w-]+"), "--region takes a code such as eu-west-1.");
    require(
        request.accessKey().isEmpty() == request.secretKey().isEmpty(),
        "Give both --access-key and --secret-key, or neither.");
    require(
        isEmptyOr(request.secretKey(), "(file|env):.+"),
        "--secret-key must be a reference, not the secret itself: use file:PATH or env:NAME.");
    boolean hasSingleTableOption = !request.newName().isEmpty() || !request.export().isEmpty();
    require(
        request.tables().size() == 1 || !hasSingleTableOption,
        "--as and --export apply to a single table.");
    require(
        isEmptyOr(request.export(), "/.+"),
        "--export needs an absolute path, because the server reads the folder.");
  }

  /** Returns the name of a table's copy. */
  String nameOfCopy(String table) {
    return orElse(request.newName(), table);
  }

  /** Returns the setting that tells a copy where its source is. */
  TableMigration toSetting(String table) {
    String endpoint = request.endpoint().replaceFirst("/$", "");
    String defaultStreamsEndpoint = endpoint;
    String defaultRegion = DEFAULT_REGION;
    Matcher amazon = AMAZON_ENDPOINT.matcher(endpoint);
    if (amazon.matches()) {
      String prefix = amazon.group("domain").equals(DUAL_STACK_DOMAIN) ? "streams-" : "streams.";
      defaultStreamsEndpoint = "https://" + prefix + amazon.group("host");
      defaultRegion = amazon.group("region");
      require(
          request.region().isEmpty() || request.region().equals(defaultRegion),
          "--from is in " + defaultRegion + ", but --region is " + request.region() + ".");
    }
    return new TableMigration(
        endpoint,
        orElse(request.streamsEndpoint(), defaultStreamsEndpoint),
        orElse(request.region(), defaultRegion),
        request.accessKey(),
        request.secretKey(),
        table,
        request.rate(),
        request.export().isEmpty() ? "" : Path.of(request.export()).normalize().toString(),
        /* complete= */ false);
  }

  private static String orElse(String option, String fallback) {
    return option.isEmpty() ? fallback : option;
  }

  private static boolean isEmptyOr(String option, String pattern) {
    return option.isEmpty() || option.matches(pattern);
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new AdminException(message);
    }
  }
}
