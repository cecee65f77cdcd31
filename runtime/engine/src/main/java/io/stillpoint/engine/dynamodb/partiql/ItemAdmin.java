package io.stillpoint.engine.dynamodb.partiql;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Items;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.request.Grant;
import io.stillpoint.engine.request.Request;
import io.stillpoint.engine.request.RequestHandler;
import io.stillpoint.engine.request.Response;
import io.stillpoint.engine.request.Role;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.JsonFields;
import io.stillpoint.protocol.json.JsonWriter;
import io.stillpoint.protocol.model.ExecuteStatement;
import io.stillpoint.protocol.partiql.BoundStatement;
import io.stillpoint.protocol.partiql.StatementCache;
import io.stillpoint.support.audit.Actor;
import io.stillpoint.support.audit.AuditEvent;
import io.stillpoint.support.audit.AuditEvent.Result;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Implements {@link Items} by sending ExecuteStatement requests to the dispatcher. */
@Component(service = Items.class)
public final class ItemAdmin implements Items {
  private static final String OPERATION = "ExecuteStatement";

  /** Makes the dispatcher reject writes too. No access key can have this name. */
  private static final Grant GRANT = new Grant("(console)", Role.READ_ONLY, List.of());

  private final RequestHandler handler;
  private final StatementCache statements = new StatementCache();

  @Activate
  public ItemAdmin(@Reference RequestHandler handler) {
    this.handler = handler;
  }

  @Override
  public String select(Query query) {
    String table = "";
    Result result = Result.FAILED;
    try {
      Bytes body =
          new JsonWriter()
              .object()
              .member("Statement", query.statement())
              .member("Limit", query.limit())
              .member("NextToken", query.nextToken())
              .endObject()
              .toBytes();
      BoundStatement statement =
          statements.bind(ExecuteStatement.from(JsonFields.parse(body).object()).statement());
      table = statement.table().name();
      if (!statement.isSelect()) {
        result = Result.DENIED;
        throw new AdminException("The item explorer is read-only: it runs only SELECT statements.");
      }
      String page = send(new Caller(query.account(), "localhost", GRANT, query.address()), body);
      result = Result.DONE;
      return page;
    } catch (ServiceException | IllegalArgumentException e) {
      throw new AdminException(String.valueOf(e.getMessage()));
    } finally {
      new AuditEvent(new Actor("console", query.user(), query.address()), OPERATION, table, result)
          .with("account", query.account())
          .record();
    }
  }

  /** Waits for the response. The dispatcher limits that time, and always replies. */
  private String send(Caller caller, Bytes body) {
    CompletableFuture<Response> reply = new CompletableFuture<>();
    handler.handle(
        new Request(caller, OPERATION, body, UUID.randomUUID().toString()), reply::complete);
    Response response = reply.join();
    try {
      if (response.status() == 200) {
        return response.body().utf8();
      }
      // DynamoDB spells the member in two ways, and omits it from some errors.
      JsonFields error = JsonFields.parse(response.body());
      throw new AdminException(
          error.text(
              Stream.of("message", "Message")
                  .filter(error.object().members()::containsKey)
                  .findFirst()
                  .orElse("__type")));
    } finally {
      response.release();
    }
  }
}
