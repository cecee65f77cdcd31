package io.stillpoint.engine.metering;

import io.stillpoint.engine.admin.RequestStatistics.Recent;
import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.protocol.error.ClientMessages;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.model.TableRef;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Keeps the latest requests of clients in memory, for the web console. Thread-safe. */
final class RecentRequests {
  private static final int CAPACITY = 200;

  private final Deque<Recent> newestFirst = new ArrayDeque<>();
  private final InstantSource clock;

  RecentRequests(InstantSource clock) {
    this.clock = clock;
  }

  synchronized void add(
      Caller caller,
      String operation,
      @Nullable Call call,
      @Nullable ServiceException failure,
      long nanos) {
    // The console's own requests would displace those of the application.
    if (caller.isInternal()) {
      return;
    }
    List<TableRef> tables = call == null ? List.of() : call.resources();
    newestFirst.addFirst(
        new Recent(
            clock.instant(),
            operation,
            tables.stream().map(TableRef::name).distinct().toList(),
            Duration.ofNanos(nanos),
            Optional.ofNullable(failure).map(RecentRequests::describe)));
    if (newestFirst.size() > CAPACITY) {
      newestFirst.removeLast();
    }
  }

  private static String describe(ServiceException failure) {
    // A message can quote much of its request.
    return "%s: %.1000s".formatted(failure.type().shortName(), ClientMessages.of(failure));
  }

  synchronized List<Recent> list() {
    return List.copyOf(newestFirst);
  }
}
