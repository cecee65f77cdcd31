package io.stillpoint.console.command;

import java.util.ArrayList;
import java.util.List;

/** Reads the option {@code --key} of the commands that create a table. */
public final class TableKey {
  public static final String DESCRIPTION =
      "The partition key and optional sort key, as NAME:TYPE,NAME:TYPE.";

  private static final String ATTRIBUTE = "[^\"\\\\,]+:[SNB]";

  private TableKey() {}

  /** Returns the CreateTable request for an on-demand table with these keys, without its name. */
  public static String toDefinition(String key) {
    if (!key.matches(ATTRIBUTE + "(," + ATTRIBUTE + ")?")) {
      throw CommandException.usageError(
          "--key must look like id:S or id:S,time:N. The types are S, N and B.");
    }
    List<String> attributes = new ArrayList<>();
    List<String> schema = new ArrayList<>();
    for (String attribute : key.split(",", -1)) {
      int colon = attribute.lastIndexOf(':');
      String name = attribute.substring(0, colon);
      attributes.add(
          "{\"AttributeName\":\"%s\",\"AttributeType\":\"%s\"}"
              .formatted(name, attribute.substring(colon + 1)));
      schema.add(
          "{\"AttributeName\":\"%s\",\"KeyType\":\"%s\"}"
              .formatted(name, schema.isEmpty() ? "HASH" : "RANGE"));
    }
    return "{\"BillingMode\":\"PAY_PER_REQUEST\",\"AttributeDefinitions\":%s,\"KeySchema\":%s}"
        .formatted(attributes, schema);
  }
}
