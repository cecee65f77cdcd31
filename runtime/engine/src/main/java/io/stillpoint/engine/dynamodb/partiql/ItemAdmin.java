package io.stillpoint.engine.dynamodb.partiql;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Items;
import io.stillpoint.engine.dynamodb.LocalClient;
import io.stillpoint.engine.request.RequestHandler;
import io.stillpoint.engine.request.Role;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonFields;
import io.stillpoint.protocol.json.JsonWriter;
import io.stillpoint.protocol.model.ExecuteStatement;
import io.stillpoint.protocol.model.GetRecords;
import io.stillpoint.protocol.model.ImportTable;
import io.stillpoint.protocol.model.PolicyRequest;
import io.stillpoint.protocol.partiql.BoundStatement;
import io.stillpoint.protocol.partiql.StatementCache;
import io.stillpoint.server.audit.Actor;
import io.stillpoint.server.audit.AuditEvent;
import io.stillpoint.server.audit.AuditEvent.Result;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Implements {@link Items} with ordinary requests.
 *
 * <p>An edit first compares the whole item with what the operator has seen. Its write then expects
 * every known attribute, through the legacy parameters, which unlike an expression have no limit of
 * 4 KB. No condition can exclude an attribute that is added between the two; a replacement keeps
 * it.
 */
@Component(service = Items.class)
public final class ItemAdmin implements Items {
  private static final String CHANGED =
      "The item has been changed or deleted since you opened it. Nothing was saved.";
  private static final Json ABSENT = new Json.Obj(Map.of("Exists", Json.Bool.FALSE));

  private final RequestHandler handler;
  private final StatementCache statements = new StatementCache();

  @Activate
  public ItemAdmin(@Reference RequestHandler handler) {
    this.handler = handler;
  }

  @Override
  public String select(Sender sender, Query query) {
    return run(sender, query, Role.READ_ONLY);
  }

  @Override
  public String execute(Sender sender, Query query) {
    return run(sender, query, Role.READ_WRITE);
  }

  private String run(Sender sender, Query query, Role role) {
    String table = "";
    String detail = "";
    Result result = Result.FAILED;
    try {
      JsonWriter request =
          new JsonWriter()
              .object()
              .member("Statement", query.statement())
              .member("Limit", query.limit())
              .member("NextToken", query.nextToken());
      if (query.parameters() != null) {
        request.name("Parameters").raw(Bytes.utf8(query.parameters()));
      }
      Bytes body = request.endObject().toBytes();
      BoundStatement statement =
          statements.bind(ExecuteStatement.from(JsonFields.parse(body).object()).statement());
      table = statement.table().name();
      detail = statement.isSelect() ? "" : "write";
      if (role == Role.READ_ONLY && !statement.isSelect()) {
        result = Result.DENIED;
        throw new AdminException(
            "The statement field is read-only: it runs only SELECT statements.");
      }
      Bytes page = client(sender, role).send("ExecuteStatement", body);
      result = Result.DONE;
      // Adds a member without parsing the page. A table's name needs no escapes.
      return "{\"TableName\":\"" + table + "\"," + page.slice(1, page.length()).utf8();
    } catch (ServiceException | IllegalArgumentException e) {
      // DynamoDB's message does not name a missing table.
      boolean missing =
          e instanceof ServiceException refusal && refusal.type() == ErrorType.RESOURCE_NOT_FOUND;
      throw new AdminException(e.getMessage() + (missing ? ": " + table : ""));
    } finally {
      event(sender, "ExecuteStatement", table, result).with("detail", detail).record();
    }
  }

  @Override
  public Opened open(Sender sender, String table, String key) {
    return audited(
        sender,
        "GetItem",
        table,
        () -> {
          Bytes item =
              encode(
                  read(sender, table, parse(key))
                      .orElseThrow(() -> new AdminException("The item has been deleted.")));
          return new Opened(item.utf8(), item.sha256().hex());
        });
  }

  @Override
  public void add(Sender sender, String table, String item) {
    write(
        sender,
        "PutItem",
        table,
        "An item with this key exists. Nothing was saved.",
        () -> Map.of("Item", parseItem(item), "Expected", expectingNoItem(sender, table)));
  }

  @Override
  public Imported importItems(Sender sender, String table, List<String> items, Existing existing) {
    int written = 0;
    int kept = 0;
    Result result = Result.FAILED;
    try {
      Map<String, Json> members = new HashMap<>();
      if (existing == Existing.KEEP) {
        members.put("Expected", expectingNoItem(sender, table));
      }
      LocalClient client = client(sender, Role.READ_WRITE);
      for (String item : items) {
        members.put("Item", parseItem(item));
        try {
          client.send("PutItem", body(table, members));
          written++;
        } catch (ServiceException e) {
          if (e.type() != ErrorType.CONDITIONAL_CHECK_FAILED) {
            throw e;
          }
          kept++;
        }
      }
      result = Result.DONE;
      return new Imported(written, kept, Optional.empty());
    } catch (ServiceException | AdminException e) {
      return new Imported(written, kept, Optional.of(String.valueOf(e.getMessage())));
    } finally {
      event(sender, "PutItem", table, result).with("detail", "imported " + written).record();
    }
  }

  private Json expectingNoItem(Sender sender, String table) {
    String key = describe(sender, table).children("KeySchema").get(0).text("AttributeName");
    return new Json.Obj(Map.of(key, ABSENT));
  }

  private JsonFields describe(Sender sender, String table) {
    return ask(sender, "DescribeTable", LocalClient.request(table)).child("Table");
  }

  /** Ends a request that only reads, and sends it. */
  private JsonFields ask(Sender sender, String operation, JsonWriter request) {
    return JsonFields.parse(
        client(sender, Role.READ_ONLY).send(operation, request.endObject().toBytes()));
  }

  @Override
  public void replace(Sender sender, Basis basis, String item) {
    write(
        sender,
        "UpdateItem",
        basis.table(),
        CHANGED,
        () -> replacement(parse(basis.key()), readUnchanged(sender, basis), parseItem(item)));
  }

  private static Map<String, Json> replacement(Json.Obj key, Json.Obj before, Json.Obj after) {
    Map<String, Json> expected = expecting(before);
    after.members().keySet().forEach(name -> expected.putIfAbsent(name, ABSENT));
    Map<String, Json> updates = new HashMap<>();
    for (String name : expected.keySet()) {
      Json value = after.members().get(name);
      if (value == null) {
        updates.put(name, new Json.Obj(Map.of("Action", new Json.Str("DELETE"))));
      } else if (!value.equals(before.get(name))) {
        updates.put(name, new Json.Obj(Map.of("Value", value)));
      }
    }
    if (!Collections.disjoint(updates.keySet(), key.members().keySet())) {
      throw new AdminException(
          "A key cannot be changed. Add an item with the new key, and delete this one.");
    }
    return Map.of(
        "Key", key, "Expected", new Json.Obj(expected), "AttributeUpdates", new Json.Obj(updates));
  }

  @Override
  public void delete(Sender sender, Basis basis) {
    write(
        sender,
        "DeleteItem",
        basis.table(),
        CHANGED,
        () ->
            Map.of(
                "Key",
                parse(basis.key()),
                "Expected",
                new Json.Obj(expecting(readUnchanged(sender, basis)))));
  }

  @Override
  public void createTable(Sender sender, String request) {
    administer(sender, "CreateTable", request);
  }

  @Override
  public void updateTable(Sender sender, String request) {
    administer(sender, "UpdateTable", request);
  }

  @Override
  public void updateTimeToLive(Sender sender, String request) {
    administer(sender, "UpdateTimeToLive", request);
  }

  private void administer(Sender sender, String operation, String request) {
    String table = parse(request).get("TableName") instanceof Json.Str name ? name.value() : "";
    audited(
        sender,
        operation,
        table,
        () -> client(sender, Role.ADMIN).send(operation, Bytes.utf8(request)));
  }

  @Override
  public List<String> openStream(Sender sender, String table) {
    return audited(sender, "GetShardIterator", table, () -> latestIterators(sender, table));
  }

  private List<String> latestIterators(Sender sender, String table) {
    if (!(describe(sender, table).object().get("LatestStreamArn") instanceof Json.Str arn)) {
      throw new AdminException("This table has no stream.");
    }
    JsonFields stream =
        ask(sender, "DescribeStream", new JsonWriter().object().member("StreamArn", arn.value()));
    List<String> iterators = new ArrayList<>();
    for (JsonFields shard : stream.child("StreamDescription").children("Shards")) {
      JsonWriter request =
          new JsonWriter()
              .object()
              .member("StreamArn", arn.value())
              .member("ShardId", shard.text("ShardId"))
              .member("ShardIteratorType", "LATEST");
      iterators.add(ask(sender, "GetShardIterator", request).text("ShardIterator"));
    }
    return iterators;
  }

  @Override
  public String readStream(Sender sender, String iterator) {
    String table = "";
    try {
      Bytes request =
          new JsonWriter().object().member("ShardIterator", iterator).endObject().toBytes();
      table =
          GetRecords.from(JsonFields.parse(request).object()).iterator().stream().table().name();
      Bytes page = client(sender, Role.READ_ONLY).send("GetRecords", request);
      if (!JsonFields.parse(page).children("Records").isEmpty()) {
        event(sender, "GetRecords", table, Result.DONE).record();
      }
      return page.utf8();
    } catch (ServiceException | IllegalArgumentException e) {
      event(sender, "GetRecords", table, Result.FAILED).record();
      throw new AdminException(String.valueOf(e.getMessage()));
    }
  }

  @Override
  public void deleteTable(Sender sender, String table) {
    audited(
        sender,
        "DeleteTable",
        table,
        () -> client(sender, Role.ADMIN).send("DeleteTable", body(table, Map.of())));
  }

  @Override
  public boolean deleteResourcePolicy(Sender sender, String arn) {
    LocalClient root =
        LocalClient.asRoot(handler, sender.account(), sender.source(), sender.address());
    Bytes request = new JsonWriter().object().member("ResourceArn", arn).endObject().toBytes();
    Bytes response =
        audited(sender, PolicyRequest.DELETE, arn, () -> root.send(PolicyRequest.DELETE, request));
    return JsonFields.parse(response).object().get("RevisionId") != null;
  }

  private static Map<String, Json> expecting(Json.Obj item) {
    Map<String, Json> expected = new HashMap<>();
    item.members()
        .forEach((name, value) -> expected.put(name, new Json.Obj(Map.of("Value", value))));
    return expected;
  }

  private Json.Obj readUnchanged(Sender sender, Basis basis) {
    return read(sender, basis.table(), parse(basis.key()))
        .filter(item -> encode(item).sha256().hex().equals(basis.version()))
        .orElseThrow(() -> new AdminException(CHANGED));
  }

  private Optional<Json.Obj> read(Sender sender, String table, Json.Obj key) {
    Bytes response =
        client(sender, Role.READ_ONLY)
            .send("GetItem", body(table, Map.of("Key", key, "ConsistentRead", Json.Bool.TRUE)));
    return Optional.ofNullable((Json.Obj) JsonFields.parse(response).object().get("Item"));
  }

  /**
   * Sends a conditional write.
   *
   * @param conflict the message if its condition fails
   */
  private void write(
      Sender sender,
      String operation,
      String table,
      String conflict,
      Supplier<Map<String, Json>> members) {
    audited(
        sender,
        operation,
        table,
        () -> {
          try {
            return client(sender, Role.READ_WRITE).send(operation, body(table, members.get()));
          } catch (ServiceException e) {
            throw e.type() == ErrorType.CONDITIONAL_CHECK_FAILED ? new AdminException(conflict) : e;
          }
        });
  }

  private LocalClient client(Sender sender, Role role) {
    return LocalClient.of(handler, sender.account(), sender.source(), role, sender.address());
  }

  private static Bytes body(String table, Map<String, Json> members) {
    return LocalClient.request(table).members(members).endObject().toBytes();
  }

  private static Bytes encode(Json.Obj item) {
    return new JsonWriter().object().members(item.members()).endObject().toBytes();
  }

  /** Validates as an import does, whose errors name the attribute. */
  private static Json.Obj parseItem(String json) {
    Json.Obj item = parse(json);
    ImportTable.item(new Json.Obj(Map.of("Item", item)));
    return item;
  }

  private static Json.Obj parse(String json) {
    try {
      return JsonFields.parseItem(Bytes.utf8(json)).object();
    } catch (IllegalArgumentException e) {
      throw new AdminException("This is not one JSON object with distinct names.");
    }
  }

  private static <T> T audited(Sender sender, String operation, String table, Supplier<T> call) {
    Result result = Result.FAILED;
    try {
      T value = call.get();
      result = Result.DONE;
      return value;
    } catch (ServiceException e) {
      throw new AdminException(String.valueOf(e.getMessage()));
    } finally {
      event(sender, operation, table, result).record();
    }
  }

  private static AuditEvent event(Sender sender, String operation, String table, Result result) {
    return new AuditEvent(
            new Actor(sender.source(), sender.user(), sender.address()), operation, table, result)
        .with("account", sender.account());
  }
}
