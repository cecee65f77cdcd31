package io.stillpoint.bench.load;

import io.stillpoint.bench.server.Client;
import io.stillpoint.support.concurrent.Threads;
import io.stillpoint.support.concurrent.Wait;
import java.io.IOException;
import java.time.Duration;
import java.util.BitSet;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Appends about 100 items a second to the end of the table {@code bench}, each after the one before
 * was acknowledged. Every state of the table therefore has a prefix of them.
 */
public final class Appender implements AutoCloseable {
  /** Sorts after all other keys. It is also the items' value of the attribute {@code a}. */
  private static final String PARTITION = "zz";

  private static final Duration PAUSE = Duration.ofMillis(10);
  private static final Pattern SORT_KEY = Pattern.compile("\"sk\":\\{\"S\":\"(\\d+)\"");
  private static final Pattern LAST_KEY = Pattern.compile("\"LastEvaluatedKey\":(\\{.*?}})");

  private final Supplier<Client> client;
  private final AtomicInteger acknowledged = new AtomicInteger();
  private final Thread thread;

  /** Starts appending. The client may change when the server restarts. */
  public Appender(Supplier<Client> client) {
    this.client = client;
    thread = Threads.start("appender", this::append);
  }

  private void append() {
    while (Wait.pause(PAUSE)) {
      try {
        client
            .get()
            .call(
                "PutItem",
                "{\"TableName\":\"bench\",\"Item\":{\"pk\":{\"S\":\"%s\"},\"a\":{\"S\":\"%<s\"},\"sk\":{\"S\":\"%09d\"}}}"
                    .formatted(PARTITION, acknowledged.get()));
        acknowledged.incrementAndGet();
      } catch (IOException e) {
        // The same item is sent again.
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  public int acknowledged() {
    return acknowledged.get();
  }

  /**
   * Checks that a table has the first items without a gap.
   *
   * @throws IOException if it has a gap, or fewer items than required
   */
  public void requirePrefix(String table, int required) throws IOException, InterruptedException {
    BitSet found = new BitSet();
    Optional<String> start = Optional.of("");
    while (start.isPresent()) {
      String page =
          client
              .get()
              .call(
                  "Query",
                  "{\"TableName\":\"%s\",\"ConsistentRead\":true,\"KeyConditionExpression\":\"pk = :p\",\"ExpressionAttributeValues\":{\":p\":{\"S\":\"%s\"}}%s}"
                      .formatted(table, PARTITION, start.get()));
      SORT_KEY.matcher(page).results().forEach(key -> found.set(Integer.parseInt(key.group(1))));
      start =
          LAST_KEY
              .matcher(page)
              .results()
              .findAny()
              .map(key -> ",\"ExclusiveStartKey\":" + key.group(1));
    }
    if (found.nextClearBit(0) < Math.max(required, found.length())) {
      throw new IOException(table + " lacks the appended item " + found.nextClearBit(0));
    }
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
