package io.stillpoint.console.web;

import com.fasterxml.jackson.databind.JsonNode;
import io.stillpoint.console.web.Route.Request;
import io.stillpoint.engine.admin.Items;
import io.stillpoint.server.audit.Actor;
import java.util.Map;

/**
 * One request of the item explorer. An edited item travels as text, so that only the engine parses
 * it.
 */
final class ItemRequest {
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

  void open() {
    exchange.sendJson(200, items.open(sender, text("table"), body.path("key").toString()));
  }

  void add() {
    items.add(sender, text("table"), text("item"));
    exchange.sendJson(200, Map.of());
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
