package io.stillpoint.engine.metering;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.error.InternalException;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.error.ThrottledException;
import io.stillpoint.protocol.model.TableRef;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when a table counts as failing. */
@Tag("HA-2")
class FailingTablesTest {
  private static final ServiceException DENIED =
      ServiceException.internal(
          new InternalException("permission denied\nDetail: the row"), "It failed.");

  private long seconds;
  private Optional<String> instance = Optional.of("main");
  private final FailingTables tables =
      new FailingTables(
          new EngineClock() {
            @Override
            public long nanoTime() {
              return TimeUnit.SECONDS.toNanos(seconds);
            }
          },
          (account, table) -> instance);

  private void send(int times, String operation, ServiceException error, String... names) {
    for (int i = 0; i < times; i++) {
      tables.record("1", Stream.of(names).map(TableRef::of).toList(), operation, error);
    }
  }

  private List<String> failingAfter(int wait) {
    seconds += wait;
    return tables.metrics().stream().map(metric -> metric.labels().get("table")).toList();
  }

  @Test
  void namesCauseOfFailingWritesAlthoughReadsSucceed() {
    send(3, "PutItem", DENIED, "Music");
    send(100, "GetItem", null, "Music");
    assertEquals(List.of("Music"), failingAfter(5));
    assertEquals(
        "'Music' of account 1: 3 of the last 3 PutItem requests failed. permission denied",
        tables.describe().get(0));
  }

  @ParameterizedTest
  @CsvSource({"4, 1", "50, 0"})
  void reportsPartialFailuresUnlessTheyAreRare(int successes, int findings) {
    for (; seconds < 10; seconds++) {
      send(1, "Query", DENIED, "Music");
      send(successes, "Query", null, "Music");
    }
    assertEquals(findings, failingAfter(0).size());
  }

  @Test
  void endsAfterSuccess() {
    send(3, "PutItem", DENIED, "Music");
    send(1, "PutItem", null, "Music");
    assertEquals(List.of(), failingAfter(5));
  }

  @Test
  void endsWithoutRequests() {
    send(3, "PutItem", DENIED, "Music");
    assertEquals(List.of(), failingAfter(60));
  }

  @Test
  void staysQuietBeforeDuringAndAfterAnOutage() {
    send(3, "PutItem", DENIED, "Music");
    assertEquals(List.of(), failingAfter(2));
    instance = Optional.empty();
    send(3, "GetItem", DENIED, "Music");
    seconds += 10;
    assertEquals(List.of(), tables.describe());
    instance = Optional.of("main");
    assertEquals(List.of(), failingAfter(0));
  }

  @Test
  void ignoresClientErrorsAndOverload() {
    send(3, "PutItem", ServiceException.validation("Invalid"), "Music");
    send(
        3,
        "PutItem",
        new ThrottledException(new ServiceException(ErrorType.SERVICE_UNAVAILABLE, "Busy")),
        "Music");
    assertEquals(List.of(), failingAfter(5));
  }

  @Test
  void namesAllTablesOfTransactionUntilOneFailsAlone() {
    send(9, "TransactWriteItems", DENIED, "Music", "Cities");
    assertEquals(List.of("Cities", "Music"), failingAfter(5));
    send(3, "GetItem", DENIED, "Music");
    assertEquals(List.of("Music"), failingAfter(5));
  }
}
