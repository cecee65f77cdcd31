package io.stillpoint.engine.dynamodb;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.access.BuiltInPolicies;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.request.Request;
import io.stillpoint.engine.request.RequestHandler;
import io.stillpoint.engine.request.Response;
import io.stillpoint.engine.request.Role;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.JsonFields;
import io.stillpoint.protocol.json.JsonWriter;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Sends requests from within the server, through the same validation, admission and quotas as a
 * client's. Thread-safe.
 */
public record LocalClient(RequestHandler handler, Caller caller) {
  /**
   * Creates a client for all tables of an account.
   *
   * @param sender appears in parentheses where an access key's name would, which no key can imitate
   * @param address that of the operator for whom it acts, or empty
   */
  public static LocalClient of(
      RequestHandler handler, String account, String sender, Role role, String address) {
    return new LocalClient(
        handler,
        new Caller(
            account,
            "localhost",
            BuiltInPolicies.principal(account, "(" + sender + ")", role, List.of()),
            address));
  }

  /** Like {@link #of}, for a client that acts as the account's root. */
  public static LocalClient asRoot(
      RequestHandler handler, String account, String sender, String address) {
    return new LocalClient(
        handler,
        new Caller(
            account, "localhost", BuiltInPolicies.root(account, "(" + sender + ")"), address));
  }

  /** Begins the body of a request about a table. */
  public static JsonWriter request(String table) {
    return new JsonWriter().object().member("TableName", table);
  }

  /**
   * Waits for the JSON of the response. The dispatcher limits that time, and always replies.
   *
   * @throws ServiceException with the error that a client would get
   */
  public Bytes send(String operation, Bytes body) {
    CompletableFuture<Response> reply = new CompletableFuture<>();
    handler.handle(
        new Request(caller, operation, body, UUID.randomUUID().toString()), reply::complete);
    Response response = reply.join();
    try {
      if (response.status() != 200) {
        throw errorOf(JsonFields.parse(response.body()));
      }
      return response.body();
    } finally {
      response.release();
    }
  }

  private static ServiceException errorOf(JsonFields error) {
    ErrorType type =
        Stream.of(ErrorType.values())
            .filter(each -> each.wireName().equals(error.text("__type")))
            .findFirst()
            .orElse(ErrorType.INTERNAL_SERVER_ERROR);
    // DynamoDB spells the member in two ways, and omits it from some errors.
    String member =
        Stream.of("message", "Message")
            .filter(error.object().members()::containsKey)
            .findFirst()
            .orElse("__type");
    return new ServiceException(type, error.text(member));
  }
}
