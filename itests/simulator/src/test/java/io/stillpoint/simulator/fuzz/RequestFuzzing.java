package io.stillpoint.simulator.fuzz;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.stillpoint.api.bytes.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Turns inputs into requests, which a server parses, validates and executes. */
final class RequestFuzzing {
  private static final FuzzedEngine ENGINE = new FuzzedEngine();
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Pattern PLACEHOLDER = Pattern.compile("[:#]\\w+");
  private static final String KEY = "'Key':{'h':{'S':'a'},'r':{'N':'1'}}";

  /** The value of each placeholder, by its first letter. */
  private static final JsonNode VALUES =
      parse(
          "{'s':{'S':'a'},'n':{'N':'1.5'},'b':{'B':'AP8='},'l':{'L':[{'N':'1'}]},'m':{'M':{}},"
              + "'t':{'BOOL':true},'x':{'SS':['a']},'y':{'NS':['1']},'z':{'N':'9.9e125'}}");

  private RequestFuzzing() {}

  /** The input is an operation's name, a space and a body. */
  static void request(Bytes input) {
    int space = new String(input.array(), StandardCharsets.ISO_8859_1).indexOf(' ');
    if (space > 0) {
      ENGINE.send(input.slice(0, space).utf8(), input.slice(space + 1, input.length()));
    }
  }

  /** Tries the input as each kind of expression. */
  static void expression(Bytes input) {
    sendExpression("Scan", "'Limit':5", "FilterExpression", input.utf8());
    sendExpression("Query", "'Limit':5", "KeyConditionExpression", input.utf8());
    sendExpression("GetItem", KEY, "ProjectionExpression", input.utf8());
    sendExpression(
        "UpdateItem", KEY + ",'ReturnValues':'UPDATED_NEW'", "UpdateExpression", input.utf8());
  }

  /** Defines exactly the placeholders that the expression uses, as DynamoDB requires. */
  private static void sendExpression(String operation, String members, String kind, String text) {
    ObjectNode request = parse("{'TableName':'Music'," + members + "}").put(kind, text);
    PLACEHOLDER
        .matcher(text)
        .results()
        .map(MatchResult::group)
        .forEach(name -> {
          if (name.startsWith("#")) {
            request.withObjectProperty("ExpressionAttributeNames").put(name, name.substring(1));
          } else {
            request
                .withObjectProperty("ExpressionAttributeValues")
                .set(
                    name,
                    Objects.requireNonNullElse(VALUES.get(name.substring(1, 2)), VALUES.get("s")));
          }
        });
    ENGINE.send(operation, Bytes.utf8(request.toString()));
  }

  static void statement(Bytes input) {
    ObjectNode request = JSON.createObjectNode().put("Statement", input.utf8());
    input
        .utf8()
        .chars()
        .filter(each -> each == '?')
        .forEach(each -> request.withArrayProperty("Parameters").add(VALUES.get("s")));
    ENGINE.send("ExecuteStatement", Bytes.utf8(request.toString()));
    ENGINE.send("BatchExecuteStatement", Bytes.utf8("{\"Statements\":[" + request + "]}"));
    ENGINE.send("ExecuteTransaction", Bytes.utf8("{\"TransactStatements\":[" + request + "]}"));
  }

  private static ObjectNode parse(String singleQuoted) {
    try {
      return (ObjectNode) JSON.readTree(singleQuoted.replace('\'', '"'));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
