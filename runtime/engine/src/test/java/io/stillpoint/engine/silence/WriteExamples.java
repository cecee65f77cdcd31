package io.stillpoint.engine.silence;

import static io.stillpoint.engine.silence.Peer.deadline;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.KeyLock;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.engine.silence.Example.Steps;
import io.stillpoint.engine.silence.SampleTable.Shape;
import io.stillpoint.format.entry.EntryChecksum;
import io.stillpoint.support.concurrent.Stages;
import java.util.List;

/** Writes of items. The survivor must then update the same items. */
final class WriteExamples {
  private static final String ITEM = "'Item':{'h':{'S':'a'},'g':{'S':'new'}}";
  private static final String PUT = "{'TableName':'TABLE'," + ITEM + "}";
  private static final String DELETE = "{'TableName':'TABLE','Key':{'h':{'S':'a'}}}";
  private static final String UPDATE =
      "{'TableName':'TABLE','Key':{'h':{'S':'a'}},'UpdateExpression':'SET g = :g',"
          + "'ConditionExpression':'g <> :g','ExpressionAttributeValues':{':g':{'S':'new'}}}";
  private static final String BATCH =
      "{'RequestItems':{'TABLE':[" + forBothItems("{'PutRequest':{" + ITEM + "}}") + "]}}";
  private static final String TRANSACTION =
      "{'ClientRequestToken':'TABLE','TransactItems':["
          + forBothItems("{'Update':" + UPDATE + "}")
          + "]}";

  static final Example PLAIN_PUT = request("plain put", Shape.PLAIN, "PutItem", PUT);

  static final List<Example> ALL =
      List.of(
          PLAIN_PUT,
          request("conditional update", Shape.PLAIN, "UpdateItem", UPDATE),
          request("indexed put", Shape.INDEXED, "PutItem", PUT),
          request("indexed delete", Shape.INDEXED, "DeleteItem", DELETE),
          request("streamed put", Shape.STREAMED, "PutItem", PUT),
          request("batch", Shape.PLAIN, "BatchWriteItem", BATCH),
          request("transaction", Shape.INDEXED, "TransactWriteItems", TRANSACTION),
          new Example("contended write", WriteExamples::writeUnderLock));

  private WriteExamples() {}

  private static String forBothItems(String write) {
    return write + "," + write.replace("'a'", "'b'");
  }

  private static Example request(String name, Shape shape, String operation, String body) {
    return new Example(
        name,
        scene -> {
          Peer victim = scene.startVictim();
          SampleTable table = new SampleTable(scene.survivor, shape);
          return new Steps(
              () -> table.send(victim, operation, body),
              table::updateItems,
              outcome -> check(table, shape, body, outcome));
        });
  }

  private static void check(SampleTable table, Shape shape, String body, Outcome outcome) {
    int changed = 0;
    for (String key : SampleTable.KEYS) {
      String item = table.item(key);
      boolean applied = !item.contains("old");
      if (body.contains("'" + key + "'")) {
        outcome.assertAllows(applied);
      }
      // A put or a delete that was under way may take effect after the survivor's update.
      boolean replaced = applied && !body.contains("UpdateExpression");
      assertTrue(replaced || item.contains("survived"), "the survivor's update is lost: " + item);
      changed += applied ? 1 : 0;
    }
    assertFalse(body.equals(TRANSACTION) && changed == 1, "half of the transaction was applied");
    if (shape == Shape.INDEXED) {
      table.assertIndexMatchesItems();
    } else if (shape == Shape.STREAMED) {
      // The survivor has created and updated each item.
      assertEquals(
          2 * SampleTable.KEYS.size() + changed,
          table.entries(Spaces.PENDING).size(),
          "change records");
    }
  }

  /** Rewrites an item as the engine does after repeated conflicts, with a lock if there is one. */
  private static Steps writeUnderLock(Scene scene) {
    StorageEngine victim = scene.startVictim().storage;
    SampleTable table = new SampleTable(scene.survivor, Shape.PLAIN);
    TableId id = table.stored.id();
    Entry item = table.entries(Spaces.ITEMS).get(0);
    ReadKey address = new ReadKey(id, Spaces.ITEMS, item.key());
    WriteId write = WriteId.fresh();
    // This write bypasses the guards, and a checksum covers the ID of its write.
    Bytes value =
        EntryChecksum.add(
            address, write, EntryChecksum.remove(address, item.writeId(), item.value()));
    Batch batch =
        new Batch(
            write,
            List.of(table.stored.at()),
            List.of(Change.put(id, Spaces.ITEMS, item.key(), Expectation.unchanged(item), value)));
    List<ReadKey> keys = List.of(address);
    return new Steps(
        () -> {
          try (KeyLock lock = victim.lock(batch.tables(), keys, deadline()).orElse(null)) {
            if (lock == null) {
              Stages.await(victim.commit(batch, deadline()));
            } else {
              lock.commit(batch);
            }
          }
        },
        table::updateItems,
        outcome ->
            SampleTable.KEYS.forEach(key -> assertTrue(table.item(key).contains("survived"))));
  }
}
