package io.stillpoint.simulator.step;

import com.fasterxml.jackson.databind.JsonNode;
import io.stillpoint.simulator.kernel.SimulatedProcess;
import io.stillpoint.simulator.model.History;
import io.stillpoint.simulator.model.Items;
import io.stillpoint.simulator.model.LiveTable;
import io.stillpoint.simulator.model.PagedRead;
import io.stillpoint.simulator.model.Promise;
import io.stillpoint.simulator.model.TableName;
import io.stillpoint.simulator.model.Violation;
import io.stillpoint.simulator.model.Violation.Rule;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Reads and writes a deployment's items, and checks each answer against the model. */
record Clients(Simulation simulation, Site site) {
  /** Each unknown outcome doubles the lines of a history, so beyond this a client reads instead. */
  private static final int MAX_LINES = 16;

  private int anyKey() {
    return simulation.random().nextInt(Items.KEYS);
  }

  /** Puts or deletes an item, half of the time with a condition. */
  void write(LiveTable table) {
    int key = anyKey();
    boolean deletes = simulation.oneIn(5);
    long value = deletes ? Items.ABSENT : simulation.nextValue();
    String operation = deletes ? "DeleteItem" : "PutItem";
    String members = deletes ? Schema.key(key) : Schema.item(key, value);
    if (simulation.oneIn(2)) {
      write(
          table,
          items -> true,
          Map.of(key, value),
          () -> site.request(table.name, operation, members));
    } else {
      long expected = guess(table, key);
      write(
          table,
          items -> items.get(key) == expected,
          Map.of(key, value),
          () -> site.request(table.name, operation, members + "," + Schema.condition(expected)));
    }
  }

  /** Returns a value that the key probably has. */
  private long guess(LiveTable table, int key) {
    return simulation.oneIn(4)
        ? Items.ABSENT
        : simulation.pick(table.history.current()).orElseThrow().get(key);
  }

  /** Puts several items in a transaction, which depends on another item. */
  void transact(LiveTable table) {
    int checked = anyKey();
    long expected = guess(table, checked);
    Map<Integer, Long> changes = newValues(4);
    changes.remove(checked);
    List<String> actions = puts(table, changes);
    actions.add(
        "{'ConditionCheck':{'TableName':'%s',%s,%s}}"
            .formatted(table.name.name(), Schema.key(checked), Schema.condition(expected)));
    write(
        table,
        items -> items.get(checked) == expected,
        changes,
        () -> sendTransaction(table, actions));
  }

  /** Puts up to so many items in a transaction. */
  Reply<JsonNode> fill(LiveTable table, int count) {
    Map<Integer, Long> changes = newValues(count);
    return write(table, items -> true, changes, () -> sendTransaction(table, puts(table, changes)));
  }

  private Map<Integer, Long> newValues(int count) {
    Map<Integer, Long> changes = new TreeMap<>();
    for (int i = 0; i < count; i++) {
      changes.put(anyKey(), simulation.nextValue());
    }
    return changes;
  }

  private static List<String> puts(LiveTable table, Map<Integer, Long> changes) {
    List<String> actions = new ArrayList<>();
    changes.forEach(
        (key, value) ->
            actions.add(
                "{'Put':{'TableName':'%s',%s}}"
                    .formatted(table.name.name(), Schema.item(key, value))));
    return actions;
  }

  private Reply<JsonNode> sendTransaction(LiveTable table, List<String> actions) {
    return site.request(
        table.name.account(),
        "TransactWriteItems",
        "{'ClientRequestToken':'t" + simulation.nextValue() + "','TransactItems':" + actions + "}");
  }

  private Reply<JsonNode> write(
      LiveTable table,
      Predicate<Items> condition,
      Map<Integer, Long> changes,
      Supplier<Reply<JsonNode>> request) {
    if (table.history.current().size() > MAX_LINES && !scan(table).succeeded()) {
      return Reply.failed(Reply.Outcome.UNAVAILABLE, "It was not sent.");
    }
    Duration sent = simulation.now();
    Reply<JsonNode> reply = request.get();
    simulation.log("write %s to %s: %s", changes, table, reply);
    var write = new History.Write(condition, changes, sent, simulation.now());
    if (reply.succeeded()) {
      table.history.applied(write);
    } else if (reply.mayHaveApplied()) {
      table.history.maybeApplied(write);
    } else if (reply.isRejectedAs("ConditionalCheckFailed")) {
      table.history.observe(condition.negate(), Rule.ITEMS, "The condition failed");
    } else {
      requireNotRejected(table, reply);
    }
    return reply;
  }

  private static void requireNotRejected(LiveTable table, Reply<?> reply) {
    Violation.require(
        reply.outcome() != Reply.Outcome.REJECTED,
        Rule.ITEMS,
        "%s rejected a valid request: %s",
        table,
        reply.error());
  }

  void putExpiring(LiveTable table) {
    Instant expiry =
        SimulatedProcess.START
            .plus(simulation.now())
            .plusSeconds(simulation.random().nextInt(-5, 5));
    simulation.log(
        "put an expiring item in %s: %s",
        table,
        site.request(table.name, "PutItem", Schema.expiringItem(simulation.nextValue(), expiry)));
  }

  Reply<Integer> countExpiring(LiveTable table) {
    return site.request(
            table.name,
            "Query",
            "'KeyConditionExpression':'h = :h','ExpressionAttributeValues':{':h':{'S':'"
                + Schema.EXPIRING
                + "'}}")
        .map(page -> page.get("Count").asInt());
  }

  void get(LiveTable table) {
    int key = anyKey();
    Reply<Long> reply =
        site.request(table.name, "GetItem", "'ConsistentRead':true," + Schema.key(key))
            .map(json -> Schema.valueOf(json.path("Item")));
    simulation.log("get %d from %s: %s", key, table, reply);
    requireNotRejected(table, reply);
    reply.ifSucceeded(
        value ->
            table.history.observe(
                items -> items.get(key) == value,
                Rule.ITEMS,
                "Key " + key + " of " + table + " is " + value));
  }

  /** A scan may be rejected, because a swap can change the order between two pages. */
  Reply<Items> scan(LiveTable table) {
    Reply<Items> reply = readAll(table.name);
    reply.ifSucceeded(
        items ->
            table.history.observe(
                items::equals, Rule.ITEMS, "A scan of " + table + " gave " + items));
    return reply;
  }

  Reply<Items> readAll(TableName table) {
    return readPages(table, "Scan", "'ConsistentRead':true");
  }

  /** An index that answers must be complete, whatever the model knows about its status. */
  Reply<Items> queryIndex(LiveTable table, int indexKey) {
    Reply<Items> reply =
        readPages(
            table.name,
            "Query",
            "'IndexName':'byG','KeyConditionExpression':'g = :g','ExpressionAttributeValues':{':g':"
                + Schema.number(indexKey)
                + "}");
    reply.ifSucceeded(
        found ->
            table.history.observe(
                items -> items.where(value -> value % Schema.INDEX_KEYS == indexKey).equals(found),
                Rule.INDEX,
                "Index key " + indexKey + " of " + table + " has " + found));
    return reply;
  }

  /** Reads a page of a scan that lasts for several steps, and checks the scan at its end. */
  void scanSlowly(LiveTable table) {
    PagedRead scan = table.slowScan.orElseGet(() -> new PagedRead(simulation.now()));
    Reply<Boolean> more = readPage(table.name, "Scan", "'ConsistentRead':true", scan);
    simulation.log("scan a page of %s: %s", table, more);
    boolean complete = more.succeeded() && !more.value();
    table.slowScan =
        complete || more.outcome() == Reply.Outcome.REJECTED ? Optional.empty() : Optional.of(scan);
    if (complete) {
      Promise.mixOf(
              "A slow scan of " + table, table.history.between(scan.started, simulation.now()))
          .check(scan.items());
    }
  }

  private Reply<Items> readPages(TableName table, String operation, String members) {
    PagedRead read = new PagedRead(simulation.now());
    Reply<Boolean> more;
    do {
      more = readPage(table, operation, members, read);
    } while (more.succeeded() && more.value());
    return more.map(none -> read.items());
  }

  /** Returns whether another page follows. */
  private Reply<Boolean> readPage(
      TableName table, String operation, String members, PagedRead read) {
    String start = read.cursor.map(key -> ",'ExclusiveStartKey':" + key).orElse("");
    return site.request(
            table, operation, members + ",'Limit':" + simulation.random().nextInt(3, 20) + start)
        .map(
            page -> {
              for (JsonNode item : page.get("Items")) {
                if (!Schema.isExpiring(item)) {
                  read.add(Schema.keyOf(item), Schema.valueOf(item));
                }
              }
              read.cursor =
                  Optional.ofNullable(page.get("LastEvaluatedKey")).map(JsonNode::toString);
              return read.cursor.isPresent();
            });
  }
}
