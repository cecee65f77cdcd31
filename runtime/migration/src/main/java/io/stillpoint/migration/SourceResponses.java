package io.stillpoint.migration;

import io.stillpoint.migration.client.DynamoDbTransport.Reply;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonFields;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Receives and parses the responses of all sources within a share of the heap. The JSON of one item
 * can have 4 MB, that of a page 11 MB, and a tree takes up to 20 times as much. Thread-safe.
 */
final class SourceResponses {
  /** The limit on a response whose request can be divided. One item always fits. */
  private static final int MAX_DIVISIBLE_BYTES = 4 << 20;

  private static final int MAX_BYTES = 16 << 20;

  /** Within the lease of a migration's job. */
  private static final int MAX_WAIT_SECONDS = 15;

  /** The items in the responses to Scan, BatchGetItem and GetRecords. */
  private static final Pattern ITEMS =
      Pattern.compile("/Items/\\d+|/Responses/[^/]+/\\d+|/Records/\\d+/dynamodb/(New|Old)Image");

  /** The bytes of JSON that are parsed at once. A longer response is parsed alone. */
  private static final int CAPACITY =
      (int) Math.min(Integer.MAX_VALUE, Runtime.getRuntime().maxMemory() / 64);

  private static final Semaphore PARSING = new Semaphore(CAPACITY, true);

  /** An HTTP status and its body, which has an empty object in the place of each item. */
  record Response(int status, JsonFields body) {}

  /** Sends a request, as {@code DynamoDbTransport.send} does. */
  @FunctionalInterface
  interface Sender {
    Reply send(int maxBytes) throws IOException;
  }

  /** Reports a response that was abandoned because of its size. */
  static final class TooLargeException extends IOException {
    private static final long serialVersionUID = 1L;

    private TooLargeException() {
      super("the response is too large");
    }
  }

  /** Reports an answer that cannot be read, such as a proxy's error page. */
  static final class NotJsonException extends IOException {
    private static final long serialVersionUID = 1L;

    private NotJsonException(int status, Throwable cause) {
      super("the response, with HTTP status " + status + ", is not JSON", cause);
    }
  }

  private SourceResponses() {}

  /**
   * Receives the response to a request for items, which the caller divides if it is too large.
   *
   * @param onItem receives each item, and must neither block nor keep it
   */
  static Response receiveItems(Sender sender, Consumer<Json.Obj> onItem) throws IOException {
    Reply reply = sender.send(MAX_DIVISIBLE_BYTES);
    int permits = acquire(reply.body().length());
    try {
      return parse(reply, onItem);
    } finally {
      PARSING.release(permits);
    }
  }

  /** Receives any other response. A large one is requested again once there is room for it. */
  static Response receive(Sender sender) throws IOException {
    try {
      return receiveItems(sender, image -> {});
    } catch (TooLargeException e) {
      int permits = acquire(MAX_BYTES);
      try {
        return parse(sender.send(MAX_BYTES), image -> {});
      } finally {
        PARSING.release(permits);
      }
    }
  }

  private static int acquire(int bytes) throws IOException {
    int permits = Math.min(bytes, CAPACITY);
    try {
      if (!PARSING.tryAcquire(permits, MAX_WAIT_SECONDS, TimeUnit.SECONDS)) {
        throw new IOException("other large responses leave no memory to parse it");
      }
      return permits;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the server is stopping");
    }
  }

  private static Response parse(Reply reply, Consumer<Json.Obj> onItem) throws IOException {
    if (reply.equals(Reply.TOO_LARGE)) {
      throw new TooLargeException();
    }
    try {
      return new Response(reply.status(), JsonFields.parseItems(reply.body(), ITEMS, onItem));
    } catch (IllegalArgumentException e) {
      throw new NotJsonException(reply.status(), e);
    }
  }
}
