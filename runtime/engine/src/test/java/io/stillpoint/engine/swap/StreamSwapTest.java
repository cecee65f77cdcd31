package io.stillpoint.engine.swap;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.engine.testing.TestBackend;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reads a stream through one server while another moves its table away and back. */
@Tag("DDB-6")
@Tag("RT-5")
class StreamSwapTest {
  private static final String TABLE = "Orders";

  private final Map<String, TestBackend> instances =
      Map.of(
          "local",
          TestBackend.inMemory(),
          "left",
          TestBackend.inMemory(),
          "right",
          TestBackend.inMemory());
  private final List<String> written = new CopyOnWriteArrayList<>();
  private final SwapServer reader = new SwapServer(instances, this::write);
  private final SwapServer writer = new SwapServer(instances, this::write);

  @AfterEach
  void stop() {
    reader.close();
    writer.close();
    instances.values().forEach(TestBackend::close);
  }

  private synchronized void write(String table, SwapStep step) {
    if (step != SwapStep.PAUSED && step != SwapStep.DRAINED && step != SwapStep.RECORDED) {
      String value = step + "-" + written.size();
      reader.delete(table, 1);
      writer.put(table, 1, value);
      written.add(value);
    }
  }

  @Test
  void iteratorsSurviveSwapAndReturnEachChangeOnce() {
    writer.create(TABLE);
    String arn =
        values(
                "LatestStreamArn",
                writer.client.ok(
                    "UpdateTable",
                    "{'TableName':'Orders','StreamSpecification':{'StreamEnabled':true,'StreamViewType':'NEW_IMAGE'}}"))
            .get(0);
    writer.awaitActive(TABLE);
    List<String> iterators = new ArrayList<>();
    for (String shard :
        values("ShardId", reader.client.ok("DescribeStream", "{'StreamArn':'" + arn + "'}"))) {
      iterators.addAll(
          values(
              "ShardIterator",
              reader.client.ok(
                  "GetShardIterator",
                  "{'StreamArn':'%s','ShardId':'%s','ShardIteratorType':'LATEST'}"
                      .formatted(arn, shard))));
    }
    List<String> read = new ArrayList<>();
    writer.swap(TABLE, "right");
    assertAllReadAfterCutover("right", iterators, read);
    writer.swaps.back(SwapServer.ACCOUNT, List.of(TABLE));
    assertAllReadAfterCutover("left", iterators, read);
  }

  private void assertAllReadAfterCutover(
      String instance, List<String> iterators, List<String> read) {
    writer.awaitSettled(TABLE);
    assertEquals(instance, writer.servedBy(TABLE));
    iterators.replaceAll(
        iterator -> {
          String page = reader.client.ok("GetRecords", "{'ShardIterator':'" + iterator + "'}");
          read.addAll(values("v':{'S", page));
          return values("NextShardIterator", page).get(0);
        });
    assertEquals(written, read, "[DDB-6/swap]");
  }

  private static List<String> values(String member, String json) {
    return Pattern.compile(Pattern.quote("'" + member + "':'") + "([^']*)")
        .matcher(json)
        .results()
        .map(match -> match.group(1))
        .toList();
  }
}
