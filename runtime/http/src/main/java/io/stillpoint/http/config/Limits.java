package io.stillpoint.http.config;

import static io.stillpoint.support.config.SettingTypes.integer;
import static io.stillpoint.support.config.SettingTypes.longInteger;

import io.stillpoint.support.config.Setting;
import io.stillpoint.support.config.SettingType;
import io.stillpoint.support.config.SettingValues;
import io.stillpoint.support.config.SettingsSchema;

/** The endpoint's resource limits and timeouts. The declarations below describe each one. */
public record Limits(
    int maxBodyBytes,
    int maxConnections,
    int maxPipelinedRequests,
    int maxQueuedRequests,
    long maxQueuedBytes,
    int headerTimeoutMillis,
    int bodyTimeoutMillis,
    int idleTimeoutMillis,
    int writeTimeoutMillis,
    int replyTimeoutMillis,
    int stopTimeoutMillis) {

  /** Half of the launcher's shutdown deadline; the backends need the rest to close. */
  private static final int MAX_STOP_MILLIS = 10_000;

  private static final SettingType<Integer> TIMEOUT = integer(10, 24 * 60 * 60 * 1000);

  static final SettingsSchema SCHEMA = new SettingsSchema(SettingsSchema.EmptyValue.PARSED);

  private static final Setting<Integer> MAX_BODY_BYTES =
      SCHEMA
          .declare("maxBodyBytes", integer(1024, 1 << 30))
          .defaultsTo(16 * 1024 * 1024)
          .describedAs(
              "The largest request body in bytes, also after inflating. The default is"
                  + " DynamoDB's limit.");

  private static final Setting<Integer> MAX_CONNECTIONS =
      SCHEMA
          .declare("maxConnections", integer(1, 1_000_000))
          .defaultsTo(4096)
          .describedAs(
              "The most open connections; a further one evicts an idle one, or receives 503."
                  + " Capped at half of `ulimit -n`, and at one per 96 KB of heap.");

  private static final Setting<Integer> MAX_PIPELINED_REQUESTS =
      SCHEMA
          .declare("maxPipelinedRequests", integer(1, 10_000))
          .defaultsTo(64)
          .describedAs("The most requests in flight on one connection, at which reading pauses.");

  private static final Setting<Integer> MAX_QUEUED_REQUESTS =
      SCHEMA
          .declare("maxQueuedRequests", integer(1, 10_000_000))
          .defaultsTo(10_000)
          .describedAs("The most requests in flight in total; further ones receive 503.");

  private static final Setting<Long> MAX_QUEUED_BYTES =
      SCHEMA
          .declare("maxQueuedBytes", longInteger(0, 1L << 40))
          .defaultsTo(0)
          .describedAs(
              "The most bytes of [buffered requests and responses](README.md#memory);"
                  + " further requests receive 503. 0 means a quarter of the heap, up to 128 MB.");

  private static final Setting<Integer> HEADER_TIMEOUT =
      SCHEMA
          .declare("headerTimeoutMillis", TIMEOUT)
          .defaultsTo(10_000)
          .describedAs("Milliseconds from a request's first byte to the end of its header.");

  private static final Setting<Integer> BODY_TIMEOUT =
      SCHEMA
          .declare("bodyTimeoutMillis", TIMEOUT)
          .defaultsTo(30_000)
          .describedAs("Milliseconds by which a body may fall behind a rate of 16 KB a second.");

  private static final Setting<Integer> IDLE_TIMEOUT =
      SCHEMA
          .declare("idleTimeoutMillis", TIMEOUT)
          .defaultsTo(120_000)
          .describedAs("Milliseconds that a connection may stay open without a request.");

  private static final Setting<Integer> WRITE_TIMEOUT =
      SCHEMA
          .declare("writeTimeoutMillis", TIMEOUT)
          .defaultsTo(30_000)
          .describedAs(
              "Milliseconds that a client may take to read a response. Under memory"
                  + " pressure, a client that reads nothing for a tenth of this time is"
                  + " disconnected.");

  private static final Setting<Integer> REPLY_TIMEOUT =
      SCHEMA
          .declare("replyTimeoutMillis", TIMEOUT)
          .defaultsTo(60_000)
          .describedAs(
              "Milliseconds that the engine may take to respond. After that the client"
                  + " receives 500, because the outcome is unknown.");

  private static final Setting<Integer> STOP_TIMEOUT =
      SCHEMA
          .declare("stopTimeoutMillis", integer(0, MAX_STOP_MILLIS))
          .defaultsTo(5_000)
          .describedAs(
              "Milliseconds that requests in flight may take to finish at shutdown. The maximum"
                  + " leaves time for closing the databases.");

  static Limits parse(SettingValues values) {
    return new Limits(
        values.get(MAX_BODY_BYTES),
        values.get(MAX_CONNECTIONS),
        values.get(MAX_PIPELINED_REQUESTS),
        values.get(MAX_QUEUED_REQUESTS),
        queuedBytes(values.get(MAX_QUEUED_BYTES)),
        values.get(HEADER_TIMEOUT),
        values.get(BODY_TIMEOUT),
        values.get(IDLE_TIMEOUT),
        values.get(WRITE_TIMEOUT),
        values.get(REPLY_TIMEOUT),
        values.get(STOP_TIMEOUT));
  }

  /** Resolves 0 to the default: a quarter of the heap, up to 128 MB. */
  private static long queuedBytes(long configured) {
    return configured > 0
        ? configured
        : Math.min(128L * 1024 * 1024, Runtime.getRuntime().maxMemory() / 4);
  }

  /** Returns the shortest connection timeout, which determines how often timeouts are checked. */
  public int shortestTimeoutMillis() {
    int reading = Math.min(headerTimeoutMillis, bodyTimeoutMillis);
    int responding = Math.min(writeTimeoutMillis, replyTimeoutMillis);
    return Math.min(idleTimeoutMillis, Math.min(reading, responding));
  }
}
