package io.stillpoint.engine.dynamodb.dispatch;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.request.Request;
import io.stillpoint.engine.request.RequestHandler;
import io.stillpoint.engine.request.Response;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.Parsed;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Sends JSON requests to a request handler. Bodies use single quotes in place of double quotes. */
public record Client(RequestHandler handler) {
  static final Caller CALLER = new Caller(Caller.DEFAULT_ACCOUNT, "engine.test:8000");

  /** A response with its parsed and raw body. */
  public record Reply(int status, Json.Obj body, String text) {
    public String type() {
      String type = ((Json.Str) body.get("__type")).value();
      return type.substring(type.indexOf('#') + 1);
    }

    public String message() {
      Json message = body.get("message") == null ? body.get("Message") : body.get("message");
      return message == null ? "" : ((Json.Str) message).value();
    }
  }

  public Reply send(String operation, String body) {
    CompletableFuture<Response> reply = new CompletableFuture<>();
    handler.handle(
        new Request(
            CALLER, operation, Bytes.utf8(body.replace('\'', '"')), UUID.randomUUID().toString()),
        reply::complete);
    try {
      Response response = reply.get(30, TimeUnit.SECONDS);
      response.release();
      return new Reply(
          response.status(),
          response.body().isEmpty() ? new Json.Obj(Map.of()) : Parsed.json(response.body()),
          response.body().utf8());
    } catch (InterruptedException | ExecutionException | TimeoutException e) {
      throw new AssertionError("no reply within 30 s to " + operation + " " + body, e);
    }
  }

  /** Sends a request that must succeed and returns the response body. */
  public String ok(String operation, String body) {
    Reply response = send(operation, body);
    if (response.status() != 200) {
      throw new AssertionError(operation + " " + body + ": " + response.text());
    }
    return response.text().replace('"', '\'');
  }

  /** Sends a request that must fail and returns {@code Type: message}. */
  public String fails(String operation, String body) {
    Reply response = send(operation, body);
    if (response.status() == 200) {
      throw new AssertionError(operation + " " + body + ": " + response.text());
    }
    return response.type() + ": " + response.message();
  }
}
