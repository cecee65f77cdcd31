package io.stillpoint.protocol.model;

import static io.stillpoint.protocol.validation.Shape.member;
import static io.stillpoint.protocol.validation.Shape.string;

import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Constraint;
import io.stillpoint.protocol.validation.Shape;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A validated GetResourcePolicy, PutResourcePolicy or DeleteResourcePolicy request.
 *
 * @param stream the stream of the table whose policy is meant, or null for the table's own
 * @param policy the document to attach, which is not parsed yet; null unless this is a Put
 * @param expectedRevision a RevisionId or {@link #NO_POLICY}; null if there is no condition
 * @param confirmsLockOut whether the policy may keep its sender from replacing it
 */
public record PolicyRequest(
    String operation,
    TableRef table,
    @Nullable StreamRef stream,
    @Nullable String policy,
    @Nullable String expectedRevision,
    boolean confirmsLockOut,
    Json.Obj body)
    implements TableChange {
  public static final String GET = "GetResourcePolicy";
  public static final String PUT = "PutResourcePolicy";
  public static final String DELETE = "DeleteResourcePolicy";

  /** The revision that a resource without a policy has. */
  public static final String NO_POLICY = "NO_POLICY";

  /** Includes white space (Developer Guide, "DynamoDB resource-based policy considerations"). */
  private static final int MAX_BYTES = 20 * 1024;

  private static final String CONFIRMATION = "ConfirmRemoveSelfResourceAccess";
  private static final Shape.Member ARN =
      string(
          "ResourceArn", Constraint.present(), Constraint.minLength(1), Constraint.maxLength(1283));
  private static final Shape.Member REVISION =
      string("ExpectedRevisionId", Constraint.minLength(1), Constraint.maxLength(255));
  private static final Shape.Struct GET_SHAPE = Shape.struct(GET + "Input", ARN);
  private static final Shape.Struct DELETE_SHAPE = Shape.struct(DELETE + "Input", ARN, REVISION);
  private static final Shape.Struct PUT_SHAPE =
      Shape.struct(
          PUT + "Input",
          ARN,
          string("Policy", Constraint.present()),
          REVISION,
          member(CONFIRMATION, Shape.Scalar.BOOLEAN));

  /** Decodes a GetResourcePolicy body, or throws DynamoDB's error. */
  public static PolicyRequest fromGet(Json.Obj request) {
    Input input = Input.validate(request, GET_SHAPE);
    return new PolicyRequest(
        GET, table(input), TableParameters.stream(input), null, null, false, request);
  }

  /** Decodes a PutResourcePolicy body, or throws DynamoDB's error. */
  public static PolicyRequest fromPut(Json.Obj request) {
    Input input = Input.validate(request, PUT_SHAPE);
    return new PolicyRequest(
        PUT,
        table(input),
        TableParameters.stream(input),
        document(input, "Policy"),
        input.text("ExpectedRevisionId"),
        input.bool(CONFIRMATION, false),
        request);
  }

  /** Decodes a DeleteResourcePolicy body, or throws DynamoDB's error. */
  public static PolicyRequest fromDelete(Json.Obj request) {
    Input input = Input.validate(request, DELETE_SHAPE);
    return new PolicyRequest(
        DELETE,
        table(input),
        TableParameters.stream(input),
        null,
        input.text("ExpectedRevisionId"),
        false,
        request);
  }

  /** Returns the member that holds a policy, or null if it is absent. */
  static @Nullable String document(Input input, String member) {
    String policy = input.text(member);
    if (policy != null && policy.getBytes(StandardCharsets.UTF_8).length > MAX_BYTES) {
      throw ServiceException.invalidParameter(
          "Maximum policy size of " + MAX_BYTES + " bytes exceeded");
    }
    return policy;
  }

  private static TableRef table(Input input) {
    String arn = input.requiredText("ResourceArn");
    if (!arn.startsWith("arn:")) {
      throw ServiceException.invalidParameter("ARNs must start with 'arn:': " + arn);
    }
    if (!arn.matches("(?s)arn:[^:]*:dynamodb:[^:]*:[^:]*:table/[^/]+(/stream/.+)?")) {
      throw ServiceException.invalidParameter("Invalid resource Arn: " + arn);
    }
    return TableParameters.resource(input);
  }

  /** Returns the ResourceArn as it was sent. */
  public String arn() {
    return stream == null ? table.requested() : stream.arn();
  }
}
