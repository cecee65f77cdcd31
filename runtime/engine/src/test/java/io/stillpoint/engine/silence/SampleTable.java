package io.stillpoint.engine.silence;

import static io.stillpoint.engine.silence.Peer.deadline;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.dynamodb.dispatch.Client;
import io.stillpoint.engine.dynamodb.dispatch.Server;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.ChangeLogSettings;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.IndexStatus;
import io.stillpoint.format.table.KeyAttribute;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.format.table.Projection;
import io.stillpoint.format.table.StreamDefinition;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.format.table.Throughput;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.support.concurrent.Stages;
import java.time.Instant;
import java.util.List;
import java.util.Set;

/** A new table whose items {@code a} and {@code b} have the attribute {@code g} set to "old". */
final class SampleTable {
  static final List<String> KEYS = List.of("a", "b");

  /** What a write must maintain besides the item. */
  enum Shape {
    PLAIN,
    INDEXED,
    STREAMED
  }

  final StoredTable stored;
  private final Peer survivor;

  SampleTable(Peer survivor, Shape shape) {
    this.survivor = survivor;
    stored = survivor.storage.create(define(shape), deadline());
    KEYS.forEach(key ->
        send(
            survivor,
            "PutItem",
            "{'TableName':'TABLE','Item':{'h':{'S':'" + key + "'},'g':{'S':'old'}}}"));
  }

  static NewTable define(Shape shape) {
    TableId id = TableId.random();
    IndexDefinition byG =
        new IndexDefinition(
            "byG",
            IndexDefinition.Kind.GLOBAL,
            Spaces.FIRST_INDEX,
            keyOn("g"),
            new Projection(Projection.Type.ALL, List.of()),
            IndexStatus.ACTIVE,
            false,
            Throughput.NONE);
    TableDefinition table =
        new TableDefinition(
            id,
            Caller.DEFAULT_ACCOUNT,
            id.toString(),
            TableStatus.ACTIVE,
            Instant.EPOCH,
            keyOn("h"),
            TableDefinition.PAY_PER_REQUEST,
            Throughput.NONE,
            "STANDARD",
            false,
            shape == Shape.INDEXED ? List.of(byG) : List.of(),
            Spaces.FIRST_INDEX + 1,
            null);
    if (shape == Shape.STREAMED) {
      table =
          table.with(
              ChangeLogSettings.SETTING,
              ChangeLogSettings.of(table)
                  .withNewStream(StreamDefinition.ViewType.NEW_AND_OLD_IMAGES, 1, Instant.now()));
    }
    return new NewTable(
        id, table.account(), table.name(), table.spaces(), TableDocument.encode(table));
  }

  private static KeySchema keyOn(String attribute) {
    return new KeySchema(List.of(new KeyAttribute(attribute, AttributeValue.Type.S)), List.of());
  }

  /** Sends a request that has {@code TABLE} in place of the name, and throws unless it succeeds. */
  Client.Reply send(Peer server, String operation, String body) {
    server.requests.route(stored, Server.INSTANCE);
    Client.Reply reply = server.requests.send(operation, body.replace("TABLE", stored.name()));
    if (reply.status() == 503) {
      throw new TransientException(reply.text());
    }
    if (reply.status() != 200 || reply.text().contains("PutRequest")) {
      // A batch returns the requests that it has not processed.
      throw new OutcomeUnknownException(reply.text());
    }
    return reply;
  }

  /** Has the survivor add the attribute {@code survived} to both items. */
  void updateItems() {
    KEYS.forEach(key ->
        send(
            survivor,
            "UpdateItem",
            "{'TableName':'TABLE','Key':{'h':{'S':'"
                + key
                + "'}},'UpdateExpression':'SET survived = :s','ExpressionAttributeValues':{':s':{'BOOL':true}}}"));
  }

  String item(String key) {
    return send(
            survivor,
            "GetItem",
            "{'TableName':'TABLE','ConsistentRead':true,'Key':{'h':{'S':'" + key + "'}}}")
        .text();
  }

  void assertIndexMatchesItems() {
    assertEquals(scan("'FilterExpression':'attribute_exists(g)'"), scan("'IndexName':'byG'"));
  }

  private Set<Json> scan(String option) {
    Client.Reply reply = send(survivor, "Scan", "{'TableName':'TABLE'," + option + "}");
    return Set.copyOf(((Json.Arr) reply.body().get("Items")).elements());
  }

  List<Entry> entries(int space) {
    return entries(survivor, stored, space);
  }

  static List<Entry> entries(Peer server, StoredTable table, int space) {
    RangeRequest all =
        new RangeRequest(
            table.at(),
            space,
            new KeyRange.OfSpace(null, null),
            100,
            Long.MAX_VALUE,
            Fetch.VALUES,
            true);
    return Stages.await(server.storage.range(all, deadline())).entries();
  }
}
