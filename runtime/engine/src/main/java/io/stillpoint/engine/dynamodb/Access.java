package io.stillpoint.engine.dynamodb;

import io.stillpoint.engine.policy.ConditionKeys;
import io.stillpoint.engine.policy.RequestContext;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.model.CreateTable;
import io.stillpoint.protocol.model.ResourceArn;
import io.stillpoint.protocol.model.StreamRef;
import io.stillpoint.protocol.model.TableRef;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An action on a resource, which the caller's policies must allow. The actions and resources are
 * those of the Service Authorization Reference, "Actions, resources, and condition keys for Amazon
 * DynamoDB". Immutable.
 *
 * @param action without the prefix {@code dynamodb:}
 * @param table the table in the resource's ARN, or null if it names none
 * @param path what follows the table in the ARN, such as {@code /index/ByDate}
 * @param context the condition keys that the request alone determines
 * @param tableContext computes the remaining {@code dynamodb:} keys, once for each alternative that
 *     must be allowed; null if there are no such keys
 * @param part what a denial stops, or null if it fails the whole call
 */
public record Access(
    String action,
    Kind kind,
    @Nullable TableRef table,
    String path,
    RequestContext context,
    @Nullable Function<TableDefinition, List<RequestContext>> tableContext,
    @Nullable CallPart part) {
  private static final String STREAM_PATH = "/stream/";

  /** The kinds of resources. */
  public enum Kind {
    /** A table, or an index, which has the table's tags. */
    TABLE,
    /** A stream, which has tags of its own. */
    STREAM,
    /** A backup, an import, an export, or a table that the request creates. */
    UNTAGGED,
    /** The names in a listing. Its ARN has {@code *} for a table that the request does not name. */
    LISTING,
    /** Everything in every table that the account has or ever had. */
    ALL_TABLES,
    /** No resource: only {@code "Resource": "*"} matches. */
    NONE
  }

  public static Access table(String action, TableRef table) {
    return of(action, Kind.TABLE, table, "");
  }

  /** Returns an access to an index or, if that is null, to the table. */
  public static Access index(String action, TableRef table, @Nullable String index) {
    return of(action, Kind.TABLE, table, index == null ? "" : "/index/" + index);
  }

  public static Access stream(String action, StreamRef stream) {
    return of(action, Kind.STREAM, stream.table(), STREAM_PATH + stream.label());
  }

  /** Returns an access to a backup, import or export, whose table need not exist any more. */
  public static Access resource(String action, ResourceArn arn) {
    return of(
        action, Kind.UNTAGGED, arn.table(), arn.text().substring(arn.table().requested().length()));
  }

  public static Access newTable(String action, TableRef table) {
    return of(action, Kind.UNTAGGED, table, "");
  }

  /**
   * Returns the accesses of an action that creates a table, and perhaps gives it tags or a policy.
   */
  public static List<Access> creation(String action, CreateTable request) {
    Map<String, String> tags = request.tags();
    return Stream.of(
            action,
            tags.isEmpty() ? null : "TagResource",
            request.policy() == null ? null : "PutResourcePolicy")
        .filter(Objects::nonNull)
        .map(each -> newTable(each, request.table()).withTags(tags, tags.keySet()))
        .toList();
  }

  public static Access listing(String action, @Nullable TableRef only, String path) {
    return of(action, Kind.LISTING, only, path);
  }

  public static Access allTables(String action) {
    return of(action, Kind.ALL_TABLES, null, "");
  }

  public static Access account(String action) {
    return of(action, Kind.NONE, null, "");
  }

  private static Access of(String action, Kind kind, @Nullable TableRef table, String path) {
    return new Access(action, kind, table, path, RequestContext.EMPTY, null, null);
  }

  /** Adds condition keys that need no table definition. */
  public Access with(RequestContext keys) {
    return new Access(action, kind, table, path, keys.or(context), tableContext, part);
  }

  /**
   * Sets the source of the keys that need the table's definition. It is called only if a policy
   * asks for such a key, and again for each revision that the request uses. A {@code
   * ServiceException} from it fails the request. A missing table has none of these keys.
   */
  public Access withTableContext(Function<TableDefinition, RequestContext> keys) {
    return withAlternatives(definition -> List.of(keys.apply(definition)));
  }

  /**
   * Like {@link #withTableContext}, for the alternatives of {@code k IN [1, 2]}. Each must be
   * allowed alone. There must be at least one, and they may differ only in their partition keys.
   */
  public Access withAlternatives(Function<TableDefinition, List<RequestContext>> keys) {
    return new Access(action, kind, table, path, context, keys, part);
  }

  /** Lets a denial stop only one part of the call. */
  public Access forPart(CallPart only) {
    return new Access(action, kind, table, path, context, tableContext, only);
  }

  /** Adds the tags that the request sets, and the keys of all that it sets or removes. */
  public Access withTags(Map<String, String> tags, Collection<String> keys) {
    return with(RequestContext.ofTags(ConditionKeys.REQUEST_TAG, tags))
        .with(key -> key.equals(ConditionKeys.TAG_KEYS) ? List.copyOf(keys) : List.of());
  }

  /** Returns whether the resource can have tags and a policy: a table, an index or a stream. */
  public boolean isInDefinition() {
    return kind == Kind.TABLE || kind == Kind.STREAM;
  }

  /** Returns the stream that this accesses, or null. */
  public @Nullable StreamRef streamRef() {
    return kind == Kind.STREAM && table != null
        ? new StreamRef(table, path.substring(STREAM_PATH.length()))
        : null;
  }

  /** Builds the resource's ARN. The region and partition of an ARN in the request play no part. */
  public String arn(String region, String callerAccount) {
    if (kind == Kind.NONE) {
      return "*";
    }
    String account = table == null || table.account() == null ? callerAccount : table.account();
    return "arn:aws:dynamodb:"
        + region
        + ":"
        + account
        + ":table/"
        + (table == null ? "*" : table.name())
        + path;
  }
}
