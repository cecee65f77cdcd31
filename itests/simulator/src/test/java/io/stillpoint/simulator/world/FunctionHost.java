package io.stillpoint.simulator.world;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.simulator.kernel.Kernel;
import io.stillpoint.simulator.kernel.SimulatedProcess;
import io.stillpoint.triggers.FunctionTransport;
import io.stillpoint.triggers.FunctionTransport.Reply;
import io.stillpoint.triggers.admin.Triggers;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The Lambda functions of a deployment. Each URL is one, which keeps the records that it has
 * processed.
 */
public final class FunctionHost implements FunctionTransport {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Kernel kernel = Kernel.current();

  /** By URL and sequence number. */
  private final Map<String, Map<String, JsonNode>> processed = new HashMap<>();

  private final Map<String, Duration> lastCalls = new HashMap<>();

  private final List<Call> running = new ArrayList<>();
  private final Set<String> overloaded = new TreeSet<>();
  private Duration outageEnd = Duration.ZERO;

  private long calls;

  private record Call(SimulatedProcess server, String url) {}

  /** Returns the URLs at which one server has exceeded the limit of concurrent calls. */
  public Set<String> overloaded() {
    return overloaded;
  }

  long calls() {
    return calls;
  }

  public void stopFor(Duration time) {
    outageEnd = kernel.elapsed().plus(time);
  }

  /** Returns a function's records in the order in which it first processed them. */
  public Collection<JsonNode> recordsOf(String url) {
    return processed.getOrDefault(url, Map.of()).values();
  }

  public Duration lastCallOf(String url) {
    return lastCalls.getOrDefault(url, Duration.ZERO);
  }

  @Override
  public Reply post(Triggers.Definition target, Bytes event) throws IOException {
    lastCalls.put(target.url(), kernel.elapsed());
    calls++;
    Call call = new Call(kernel.process(), target.url());
    running.add(call);
    if (Collections.frequency(running, call) > target.concurrency().orElse(Integer.MAX_VALUE)) {
      overloaded.add(target.url());
    }
    try {
      kernel.sleep(Duration.ofMillis(kernel.random().nextInt(200)));
    } finally {
      running.remove(call);
    }
    if (kernel.elapsed().compareTo(outageEnd) < 0) {
      throw new IOException("no connection");
    }
    for (JsonNode record : JSON.readTree(event.array()).findValues("dynamodb")) {
      JsonNode number = record.get("SequenceNumber");
      if (kernel.random().nextInt(20) == 0) {
        return kernel.random().nextBoolean()
            ? new Reply(200, true, Bytes.EMPTY)
            : new Reply(
                200,
                false,
                Bytes.utf8("{\"batchItemFailures\":[{\"itemIdentifier\":" + number + "}]}"));
      }
      processed
          .computeIfAbsent(target.url(), url -> new LinkedHashMap<>())
          .putIfAbsent(number.asText(), record);
    }
    return new Reply(200, false, Bytes.EMPTY);
  }
}
