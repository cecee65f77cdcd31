package io.stillpoint.simulator.step;

import com.fasterxml.jackson.databind.JsonNode;
import io.stillpoint.simulator.model.LiveTable;
import io.stillpoint.simulator.model.StreamConsumer;
import io.stillpoint.simulator.model.TableVersions;
import io.stillpoint.simulator.model.Violation;
import java.util.Optional;

/** Consumes streams as an application does that resumes from its checkpoints. */
record Streams(Simulation simulation, Site site) {
  /** Reads a table's stream to its end, and checks that nothing is missing. */
  Reply<?> consume(LiveTable table) {
    Reply<?> reply =
        table.consumer.isEmpty() ? subscribe(table) : readShards(table, table.consumer.get());
    // An iterator ages by the wall clock. The consumer asks for a new one the next time.
    boolean expired =
        simulation.faults.hadWrongClock() && reply.isRejectedAs("ExpiredIteratorException");
    if (reply.outcome() == Reply.Outcome.REJECTED && !expired) {
      Violation.require(
          table.consumer.filter(StreamConsumer::mayBeCutOff).isPresent(),
          Violation.Rule.STREAM,
          "The stream of %s refused its consumer: %s",
          table,
          reply.error());
      table.consumer = Optional.empty();
      return subscribe(table);
    }
    return reply;
  }

  private Reply<?> subscribe(LiveTable table) {
    Reply<JsonNode> reply = site.request(table.name, "DescribeTable", "");
    if (reply.succeeded() && reply.value().findPath("StreamEnabled").asBoolean()) {
      table.consumer =
          Optional.of(
              new StreamConsumer(
                  reply.value().findPath("LatestStreamArn").asText(), simulation.now()));
    }
    return reply;
  }

  private Reply<?> readShards(LiveTable table, StreamConsumer consumer) {
    String account = table.name.account();
    Reply<JsonNode> stream =
        site.request(account, "DescribeStream", "{'StreamArn':'" + consumer.arn() + "'}");
    if (!stream.succeeded()) {
      return stream;
    }
    for (String shard : stream.value().findValuesAsText("ShardId")) {
      Reply<?> reply = readShard(account, consumer, shard);
      if (!reply.succeeded()) {
        return reply;
      }
    }
    table.consumer = Optional.of(consumer.resumed());
    if (simulation.damageCount() == 0) {
      consumer.requireNothingInvented(table.versions);
    }
    // A stream may lag while there are faults.
    if (simulation.isAuditing()) {
      consumer.requireComplete(table.versions);
    }
    return stream;
  }

  private Reply<?> readShard(String account, StreamConsumer consumer, String shard) {
    String checkpoint = consumer.checkpoints().get(shard);
    String position =
        checkpoint == null
            ? "'TRIM_HORIZON'"
            : "'AFTER_SEQUENCE_NUMBER','SequenceNumber':'" + checkpoint + "'";
    Reply<JsonNode> iterator =
        site.request(
                account,
                "GetShardIterator",
                "{'StreamArn':'%s','ShardId':'%s','ShardIteratorType':%s}"
                    .formatted(consumer.arn(), shard, position))
            .map(json -> json.path("ShardIterator"));
    while (iterator.succeeded() && iterator.value().isTextual()) {
      Reply<JsonNode> page =
          site.request(account, "GetRecords", "{'ShardIterator':" + iterator.value() + "}");
      if (!page.succeeded() || page.value().path("Records").isEmpty()) {
        return page;
      }
      page.value().findValues("dynamodb").forEach(record -> receive(consumer, shard, record));
      iterator = page.map(json -> json.path("NextShardIterator"));
    }
    return iterator;
  }

  private static void receive(StreamConsumer consumer, String shard, JsonNode record) {
    consumer.checkpoints().put(shard, record.get("SequenceNumber").asText());
    changeOf(record).ifPresent(consumer::receive);
  }

  /** Returns empty for an expiring item, whose versions the model does not follow. */
  static Optional<TableVersions.ItemChange> changeOf(JsonNode record) {
    return Schema.isExpiring(record.get("Keys"))
        ? Optional.empty()
        : Optional.of(
            new TableVersions.ItemChange(
                Schema.keyOf(record.get("Keys")),
                Schema.valueOf(record.path("OldImage")),
                Schema.valueOf(record.path("NewImage"))));
  }
}
