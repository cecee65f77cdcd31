package io.stillpoint.engine.policy;

import io.stillpoint.server.config.Suggestions;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Finds mistakes in the names of services. The server ignores what a policy says about other
 * services, so a Deny with a misspelled service would deny nothing.
 */
final class ServiceNames {
  private static final String DYNAMODB = "dynamodb";
  private static final int MAX_EDITS = 2;

  private ServiceNames() {}

  /** Refuses the service of an action or ARN if it only resembles DynamoDB's. */
  static void refuseMisspelling(Element element, String service) {
    String name = service.toLowerCase(Locale.ROOT);
    if (!name.equals(DYNAMODB)
        && (name.startsWith("dynamo")
            || name.equals("ddb")
            || Suggestions.distance(name, DYNAMODB) <= MAX_EDITS)) {
      throw element.refuseName("there is no service " + service, "Write " + DYNAMODB);
    }
  }

  /** Refuses another service's resource in a Deny that has no action of another service. */
  static void requireDeniable(Element statement, Element resource) {
    String service = ArnPattern.Segments.of(resource.text()).service();
    Wildcard pattern = new Wildcard(Wildcard.quoteBackslashes(service));
    if (Stream.of(DYNAMODB, "iam", "sts").noneMatch(pattern::matches)
        && hasOnlyLocalActions(statement)) {
      throw resource.refuse(
          "no action of the statement applies to the service "
              + service
              + ", so this ARN would deny nothing",
          "Correct the service, or remove the ARN");
    }
  }

  private static boolean hasOnlyLocalActions(Element statement) {
    return !statement.hasNotForm("Action")
        && statement.require("Action").list().stream()
            .allMatch(action -> action.text().matches("(?i)(dynamodb|sts):.*"));
  }
}
