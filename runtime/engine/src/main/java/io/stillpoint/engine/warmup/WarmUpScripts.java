package io.stillpoint.engine.warmup;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.request.WarmUp.Sample;
import io.stillpoint.engine.request.WarmUp.Script;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.json.JsonFields;
import io.stillpoint.protocol.model.CreateTable;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The schema and the requests of a warm-up.
 *
 * <p>All servers use the same few keys, so each warm-up deletes what a killed server has left. Two
 * warm-ups at once only contend for those keys. There is no stream and no client request token,
 * because their entries would accumulate, and no scan, which would meet the compatibility check's
 * entries.
 */
final class WarmUpScripts {
  private static final int CLIENTS = 4;
  private static final int ITEMS = 4;

  private static final String SCHEMA =
      """
      {"TableName":"warm-up","BillingMode":"PAY_PER_REQUEST",
       "AttributeDefinitions":[{"AttributeName":"pk","AttributeType":"S"},
         {"AttributeName":"sk","AttributeType":"N"},{"AttributeName":"g","AttributeType":"S"}],
       "KeySchema":[{"AttributeName":"pk","KeyType":"HASH"},{"AttributeName":"sk","KeyType":"RANGE"}],
       "GlobalSecondaryIndexes":[{"IndexName":"byG","Projection":{"ProjectionType":"ALL"},
         "KeySchema":[{"AttributeName":"g","KeyType":"HASH"}]}]}
      """;

  private static final String ATTRIBUTES =
      """
      "g":$partition,"n":{"N":"12.5"},"b":{"B":"AAEC"},"tags":{"SS":["a","b"]},\
      "m":{"M":{"l":{"L":[{"BOOL":true},{"NULL":true},{"S":"é"}]}}},"s":{"S":"%s"}\
      """
          .formatted("text ".repeat(60));

  /** An operation and its body on each line. These run for each item. */
  private static final String FREQUENT =
      """
      GetItem {"TableName":"$table","Key":{$key},"ConsistentRead":true}
      PutItem {"TableName":"$table","Item":{$key,$attributes}}
      GetItem {"TableName":"$table","Key":{$key}}
      UpdateItem {"TableName":"$table","Key":{$key},"UpdateExpression":"SET #v = :v ADD n :v",\
      "ConditionExpression":"attribute_not_exists(#v) OR #v = :v","ReturnValues":"ALL_NEW",\
      "ExpressionAttributeNames":{"#v":"v"},"ExpressionAttributeValues":{":v":{"N":"1"}}}
      PutItem {"TableName":"$table","Item":{$key,$attributes}}
      Query {"TableName":"$table",$index"KeyConditionExpression":"$hash = :p","Limit":10,\
      "ExpressionAttributeValues":{":p":$partition}}
      """;

  /** These run once in a round. */
  private static final String OCCASIONAL =
      """
      BatchGetItem {"RequestItems":{"$table":{"Keys":[{$key}],"ProjectionExpression":"n, m.l"}}}
      DeleteItem {"TableName":"$table","Key":{$key}}
      BatchWriteItem {"RequestItems":{"$table":[{"PutRequest":{"Item":{$key,$attributes}}}]}}
      TransactWriteItems {"TransactItems":[{"Put":{"TableName":"$table","Item":{$key}}}]}
      TransactGetItems {"TransactItems":[{"Get":{"TableName":"$table","Key":{$key}}}]}
      Query {"TableName":"$table","KeyConditionExpression":"pk = :p AND sk > :v",\
      "FilterExpression":"n > :v","ExpressionAttributeValues":{":p":$partition,":v":{"N":"0"}}}
      """;

  private final TableDefinition table;
  private final String partition;

  private WarmUpScripts(TableDefinition table, int client) {
    this.table = table;
    partition = "{\"S\":\"" + table.name() + "-" + client + "\"}";
  }

  /** Returns the schema of a table with one global index. */
  static CreateTable schema() {
    return CreateTable.from(JsonFields.parse(Bytes.utf8(SCHEMA)).object());
  }

  /**
   * Returns the scripts for a table, with or without its index. The keys include the table's name.
   */
  static List<Script> of(TableDefinition table) {
    return IntStream.range(0, CLIENTS)
        .mapToObj(client -> new WarmUpScripts(table, client).script())
        .toList();
  }

  private Script script() {
    List<Sample> round = new ArrayList<>();
    for (int item = 0; item < ITEMS; item++) {
      round.addAll(samples(FREQUENT, item));
    }
    round.addAll(samples(OCCASIONAL, 0));
    round.add(cleanup());
    return new Script(List.copyOf(round), cleanup());
  }

  private Sample cleanup() {
    String deletes =
        IntStream.range(0, ITEMS)
            .mapToObj(item -> fill("{\"DeleteRequest\":{\"Key\":{$key}}}", item))
            .collect(Collectors.joining(","));
    return new Sample(
        "BatchWriteItem",
        Bytes.utf8("{\"RequestItems\":{\"%s\":[%s]}}".formatted(table.name(), deletes)));
  }

  private List<Sample> samples(String lines, int item) {
    return fill(lines, item)
        .lines()
        .map(line -> line.split(" ", 2))
        .map(words -> new Sample(words[0], Bytes.utf8(words[1])))
        .toList();
  }

  private String fill(String template, int item) {
    boolean indexed = !table.indexes().isEmpty();
    return template
        .replace("$table", table.name())
        .replace("$index", indexed ? "\"IndexName\":\"byG\"," : "")
        .replace("$hash", indexed ? "g" : "pk")
        .replace("$attributes", ATTRIBUTES)
        .replace("$key", "\"pk\":$partition,\"sk\":{\"N\":\"" + item + "\"}")
        .replace("$partition", partition);
  }
}
