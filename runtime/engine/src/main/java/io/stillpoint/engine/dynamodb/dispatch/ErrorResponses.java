package io.stillpoint.engine.dynamodb.dispatch;

import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.LimitExceededException;
import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.SnapshotExpiredException;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.error.UnsupportedException;
import io.stillpoint.api.storage.DamagedEntryException;
import io.stillpoint.engine.dynamodb.FeatureErrors;
import io.stillpoint.engine.request.FeatureException;
import io.stillpoint.engine.request.Request;
import io.stillpoint.engine.request.Response;
import io.stillpoint.protocol.error.ClientMessages;
import io.stillpoint.protocol.error.ConditionFailedException;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.error.ThrottledException;
import io.stillpoint.protocol.error.Throwables;
import io.stillpoint.protocol.error.TransactionCanceledException;
import io.stillpoint.protocol.json.JsonWriter;
import io.stillpoint.protocol.model.TableRef;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts exceptions to DynamoDB error responses. Status 503 guarantees that the request was not
 * applied; 500 means that the outcome is unknown or the server has a defect.
 */
public final class ErrorResponses {
  private static final Logger LOG = LoggerFactory.getLogger(ErrorResponses.class);

  private ErrorResponses() {}

  /**
   * Returns the API error for a failure. Logs defects, backend faults and unknown outcomes, so that
   * lower layers need not.
   */
  public static ServiceException translate(Request request, @Nullable Throwable failure) {
    if (failure instanceof ServiceException service) {
      return service;
    }
    if (failure instanceof FeatureException feature) {
      return FeatureErrors.toError(feature);
    }
    if (failure instanceof StorageException storage) {
      return translateStorage(request, storage);
    }
    LOG.error("Request {} ({}) failed", request.id(), request.operation(), failure);
    return error(
        ErrorType.INTERNAL_SERVER_ERROR,
        "Internal server error. See the server log for request " + request.id() + ".");
  }

  private static ServiceException translateStorage(Request request, StorageException failure) {
    if (failure instanceof TransientException) {
      return ServiceException.of(ErrorType.SERVICE_UNAVAILABLE, failure);
    }
    if (failure instanceof StaleRevisionException) {
      return error(
          ErrorType.SERVICE_UNAVAILABLE,
          "The table's definition was being changed. The request was not applied; send it again.");
    }
    if (failure instanceof OutcomeUnknownException) {
      LOG.warn(
          "Request {} ({}) may or may not have been applied",
          request.id(),
          request.operation(),
          failure);
      return ServiceException.internal(
          failure,
          "The request may or may not have been applied. Read the item before you send it"
              + " again.");
    }
    if (failure instanceof TableNotFoundException) {
      return error(ErrorType.RESOURCE_NOT_FOUND, "Requested resource not found");
    }
    if (failure instanceof TableInUseException) {
      return error(ErrorType.RESOURCE_IN_USE, Throwables.message(failure));
    }
    if (failure instanceof LimitExceededException || failure instanceof UnsupportedException) {
      return error(ErrorType.VALIDATION, Throwables.message(failure));
    }
    if (failure instanceof DamagedEntryException) {
      return ServiceException.of(ErrorType.INTERNAL_SERVER_ERROR, failure);
    }
    if (failure instanceof InternalException || failure instanceof SnapshotExpiredException) {
      LOG.error("Request {} ({}) failed", request.id(), request.operation(), failure);
      return ServiceException.internal(
          failure,
          "The table's backend failed. See the server log for request " + request.id() + ".");
    }
    throw new AssertionError("Unhandled subclass of StorageException", failure);
  }

  private static ServiceException error(ErrorType type, String message) {
    return new ServiceException(type, message);
  }

  static Response of(ServiceException failure, List<TableRef> tables) {
    ErrorType type = failure.type();
    JsonWriter out = new JsonWriter().object().member("__type", type.wireName());

    if (!Throwables.message(failure).isEmpty()) {
      out.member(type.messageMember(), ClientMessages.of(failure));
    }
    if (failure instanceof ConditionFailedException condition && condition.item() != null) {
      out.name("Item").raw(condition.item());
    }
    if (failure instanceof TransactionCanceledException canceled) {
      out.name("CancellationReasons").array();
      for (TransactionCanceledException.Reason reason : canceled.reasons()) {
        out.object().member("Code", reason.code());
        if (reason.item() != null) {
          out.name("Item").raw(reason.item());
        }
        out.member("Message", reason.message()).endObject();
      }
      out.endArray();
    }
    if (failure instanceof ThrottledException throttled && !throttled.reasons().isEmpty()) {
      // DynamoDB's service model spells the member in both ways.
      out.name(type == ErrorType.THROTTLING ? "throttlingReasons" : "ThrottlingReasons").array();
      for (ThrottledException.Reason reason : throttled.reasons()) {
        out.object()
            .member("reason", reason.reason())
            .member("resource", reason.resource())
            .endObject();
      }
      out.endArray();
    }
    return new Response(type.status(), out.endObject().toBytes())
        .withReason(reason(failure, tables));
  }

  /** Names the tables, because messages such as "Requested resource not found" do not. */
  private static String reason(ServiceException failure, List<TableRef> tables) {
    StringJoiner names = new StringJoiner(", ", " on ", "").setEmptyValue("");
    tables.stream().map(TableRef::name).distinct().forEach(names::add);
    String message = Throwables.message(failure).isEmpty() ? "" : ": " + ClientMessages.of(failure);
    return failure.type().shortName() + names + message;
  }
}
