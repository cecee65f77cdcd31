package io.stillpoint.console.web;

import com.fasterxml.jackson.databind.JsonNode;
import io.stillpoint.console.web.Route.Request;
import io.stillpoint.engine.admin.Items;
import io.stillpoint.server.audit.Actor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * One request of the item explorer. An edited item travels as text, so that only the engine parses
 * it.
 */
final class ItemRequest {
  /** Limits how long an import holds a thread of the listener. */
  private static final int MAX_IMPORTED_ITEMS = 100;

  private final WebExchange exchange;
  private final Items items;
  private final JsonNode body;
  private final Items.Sender sender;

  ItemRequest(Request request, Items items) {
    this.items = items;
    exchange = request.exchange();
    body = request.body();
    Actor operator = request.operator().actor();
    sender =
        new Items.Sender(operator.source(), operator.user(), operator.address(), text("account"));
    if (!sender.account().matches("\\d{12}")) {
      throw new HttpException(400, "An account ID has 12 digits.");
    }
  }

  void select() {
    exchange.sendJsonText(200, items.select(sender, query()));
  }

  void execute() {
    exchange.sendJsonText(200, items.execute(sender, query()));
  }

  void open() {
    exchange.sendJson(200, items.open(sender, text("table"), body.path("key").toString()));
  }

  void add() {
    items.add(sender, text("table"), text("item"));
    exchange.sendJson(200, Map.of());
  }

  void importItems() {
    List<String> texts = new ArrayList<>();
    body.path("items").forEach(item -> texts.add(item.asText()));
    if (texts.size() > MAX_IMPORTED_ITEMS) {
      throw new HttpException(400, "A request can import " + MAX_IMPORTED_ITEMS + " items.");
    }
    Items.Existing existing =
        body.path("replace").booleanValue() ? Items.Existing.REPLACE : Items.Existing.KEEP;
    exchange.sendJson(200, items.importItems(sender, text("table"), texts, existing));
  }

  void replace() {
    items.replace(sender, basis(), text("item"));
    exchange.sendJson(200, Map.of());
  }

  void delete() {
    items.delete(sender, basis());
    exchange.sendJson(200, Map.of());
  }

  void createTable() {
    items.createTable(sender, body.path("request").toString());
    exchange.sendJson(200, Map.of());
  }

  void updateTable() {
    items.updateTable(sender, body.path("request").toString());
    exchange.sendJson(200, Map.of());
  }

  void updateTimeToLive() {
    items.updateTimeToLive(sender, body.path("request").toString());
    exchange.sendJson(200, Map.of());
  }

  void openStream() {
    exchange.sendJson(200, items.openStream(sender, text("table")));
  }

  void readStream() {
    exchange.sendJsonText(200, items.readStream(sender, text("iterator")));
  }

  void deleteTable() {
    items.deleteTable(sender, text("table"));
    exchange.sendJson(200, Map.of());
  }

  private Items.Query query() {
    JsonNode parameters = body.path("parameters");
    return new Items.Query(
        text("statement"),
        parameters.isEmpty() ? null : parameters.toString(),
        body.path("limit").asInt(),
        body.path("nextToken").textValue());
  }

  private Items.Basis basis() {
    return new Items.Basis(text("table"), body.path("key").toString(), text("version"));
  }

  private String text(String member) {
    return body.path(member).asText();
  }
}
