package io.stillpoint.console.web;

import com.fasterxml.jackson.databind.JsonNode;
import io.stillpoint.console.command.Invoker;
import io.stillpoint.engine.admin.Items;
import io.stillpoint.engine.admin.Permission;
import java.io.IOException;
import java.util.Map;

/**
 * One request of the item explorer. An edited item travels as text, so that only the engine parses
 * it.
 */
final class ItemRequest {
  static final String PATH = "/api/items";

  private final WebExchange exchange;
  private final JsonNode body;
  private final Items.Sender sender;

  /** Authorizes and reads the request. */
  ItemRequest(Invoker operator, WebExchange exchange, AdminSettings settings) throws IOException {
    AccessPolicy.require(
        operator, exchange.path().equals(PATH) ? Permission.READ_ITEMS : Permission.EDIT_ITEMS);
    if (!settings.itemExplorer()) {
      throw new HttpException(
          403, "The item explorer is off. See itemExplorer in etc/" + AdminSettings.PID + ".cfg.");
    }
    this.exchange = exchange;
    body = exchange.readJson();
    sender = new Items.Sender(operator.actor().user(), operator.actor().address(), text("account"));
    if (!sender.account().matches("\\d{12}")) {
      throw new HttpException(400, "An account ID has 12 digits.");
    }
  }

  void run(Items items) throws IOException {
    switch (exchange.path()) {
      case PATH -> exchange.sendJsonText(200, items.select(sender, query()));
      case PATH + "/open" ->
          exchange.sendJson(200, items.open(sender, text("table"), body.path("key").toString()));
      default -> {
        change(items);
        exchange.sendJson(200, Map.of());
      }
    }
  }

  private void change(Items items) {
    switch (exchange.path()) {
      case PATH + "/add" -> items.add(sender, text("table"), text("item"));
      case PATH + "/replace" -> items.replace(sender, basis(), text("item"));
      case PATH + "/delete" -> items.delete(sender, basis());
      case PATH + "/create-table" -> items.createTable(sender, body.path("request").toString());
      case PATH + "/delete-table" -> items.deleteTable(sender, text("table"));
      default -> throw HttpException.notFound();
    }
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
