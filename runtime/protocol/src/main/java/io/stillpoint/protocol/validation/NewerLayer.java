package io.stillpoint.protocol.validation;

import static io.stillpoint.protocol.validation.OlderLayer.FAILED;
import static io.stillpoint.protocol.validation.OlderLayer.INVALID;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Words faults as DynamoDB's newer validation layer does, which serves item operations, Query,
 * Scan, batches and transactions. It has one dialect for each group of operations.
 *
 * <p>The layer cannot read a request that lacks a required member or {@linkplain
 * JsonReader#isTruncated nests too deeply}, and leaves such a request to the {@link OlderLayer}.
 * Both accept the same requests, so the choice is made only after a check has failed.
 */
public enum NewerLayer {
  /** Reads, batches and transactions, of whose errors only a few have a prefix. */
  PLAIN,

  /** PutItem and DeleteItem, whose errors begin with {@code 1 validation error detected: }. */
  PUT_OR_DELETE,

  /** UpdateItem, which has the same prefix, but chooses other violations to report. */
  UPDATE;

  private static final String CAPACITY = "ReturnConsumedCapacity";
  private static final String OPERATOR = "ConditionalOperator";
  private static final String RETURN_VALUES = "ReturnValues";
  private static final String ONE_OF = "Member must satisfy enum value set: ";

  /** More elements than this do not fit into a message. */
  private static final int MAX_QUOTED_ELEMENTS = 32 * 1024;

  /**
   * Runs checks that need no table, and words their ValidationException for this dialect. Calls
   * must not be nested, or the prefix would repeat.
   */
  public <T extends @Nullable Object> T validate(Json.Obj request, Supplier<T> checks) {
    try {
      return checks.get();
    } catch (ServiceException e) {
      if (e.type() != ErrorType.VALIDATION || JsonReader.isTruncated(request)) {
        throw e;
      }
      if (e instanceof FaultException found) {
        throw ServiceException.validation(describe(found.fault()));
      }
      throw this == PLAIN ? e : ServiceException.validation(one(e.clientMessage()));
    }
  }

  private String describe(Fault fault) {
    return switch (fault) {
      case Fault.Violations(var all) ->
          all.stream().anyMatch(violation -> violation.is(Constraint.Kind.PRESENT))
              ? OlderLayer.describe(fault)
              : describe(all);
      case Fault.InPlaceholder(var _, var inner) -> describe(inner);
      case Fault.InStartKey(var inner) -> describe(inner);
      case Fault.NotNumeric(var text) -> prefixed(OlderLayer.NOT_NUMERIC + ": " + text);
      case Fault.NumberOutOfRange(var _, var reason) -> prefixed(OlderLayer.outOfRange(reason));
      case Fault.Duplicates(var type, var elements) -> prefixed(duplicates(type, elements));
      case Fault.ValuesWithoutExpression _ -> prefixed(OlderLayer.VALUES_WITHOUT_EXPRESSION);
      case Fault.OversizedExpression(var parameter, var _) ->
          prefixed(OlderLayer.oversized(parameter));
      case Fault.SegmentOutOfRange _ -> OlderLayer.SEGMENT_OUT_OF_RANGE;
      case Fault.Simple.MISSING_PROJECTION -> one(OlderLayer.describe(fault));
      case Fault.Simple.MISSING_ACTION ->
          one(
              "Value '' at 'transactItems'"
                  + FAILED
                  + "TransactWriteRequest should contain Delete or Put or Update or ConditionCheck");
      case Fault.Simple.EMPTY_ATTRIBUTE_NAME ->
          prefixed((this == PLAIN ? "" : INVALID) + OlderLayer.describe(fault));
      case Fault.Simple _, Fault.DataTypes _, Fault.EmptySet _ ->
          prefixed(OlderLayer.describe(fault));
    };
  }

  /** Some violations end the validation, and are reported alone. The others are listed together. */
  private String describe(List<Violation> all) {
    return first(all, violation -> violation.isAt("TableName"))
        .or(() -> first(all, violation -> violation.isAt(OPERATOR)))
        .or(() -> first(all, violation -> violation.is(Constraint.Kind.SIZE)))
        .or(() -> first(all, violation -> this == UPDATE && violation.isAt(RETURN_VALUES)))
        .or(() -> first(all, violation -> this == UPDATE && violation.isAt(CAPACITY)))
        .map(this::describeAlone)
        .orElseGet(() -> describeTogether(all));
  }

  private static Optional<Violation> first(List<Violation> all, Predicate<Violation> test) {
    return all.stream().filter(test).findFirst();
  }

  private String describeAlone(Violation violation) {
    List<String> errors = errors(violation);
    boolean bare = this == PLAIN ? violation.isAt(OPERATOR) : violation.isAt(CAPACITY);
    return bare ? errors.getFirst() : OlderLayer.envelope(errors);
  }

  private String describeTogether(List<Violation> all) {
    return OlderLayer.envelope(
        all.stream()
            .sorted(Comparator.comparing(violation -> this != PLAIN && !violation.isAt(CAPACITY)))
            .flatMap(violation -> errors(violation).stream())
            .toList());
  }

  private List<String> errors(Violation violation) {
    Json value = requireNonNull(violation.value());
    return switch (violation.constraint().kind()) {
      case SIZE -> List.of(withoutValue(violation.path(), violation.constraint()));
      case MAP_VALUES -> List.of(firstBadValue(violation, (Json.Obj) value));
      case MAP_KEYS ->
          List.of(
              "Value '%s' at '%s'%s%s"
                  .formatted(
                      ErrorValueFormatter.formatAsJson(value),
                      violation.path().fields(),
                      FAILED,
                      violation.constraint().message()));
      case TABLE_NAME -> tableName(violation, ((Json.Str) value).value());
      case PRESENT, CONTENT -> List.of(content(violation));
    };
  }

  private String content(Violation violation) {
    if (violation.isAt(RETURN_VALUES)) {
      return anonymous("[ALL_OLD, UPDATED_OLD, ALL_NEW, UPDATED_NEW, NONE]");
    }
    if (violation.isAt(OPERATOR)) {
      // DynamoDB is reported to say "[ALL, OR]" here. The rest of that sentence is inferred.
      return this == PLAIN
          ? OlderLayer.describe(violation.of(Constraint.oneOf("AND", "OR")))
          : anonymous("[ALL, OR]");
    }
    return OlderLayer.describe(violation);
  }

  private static String anonymous(String allowed) {
    return "Failed to satisfy constraint: " + ONE_OF + allowed;
  }

  private List<String> tableName(Violation violation, String name) {
    List<Constraint> broken = Constraint.brokenByName(name, name.codePointCount(0, name.length()));
    return (this == UPDATE ? broken.reversed() : broken.subList(0, 1))
        .stream().map(violation::of).map(OlderLayer::describe).toList();
  }

  private static String firstBadValue(Violation violation, Json.Obj map) {
    for (Map.Entry<String, Json> entry : map.members().entrySet()) {
      for (Constraint part : violation.constraint().parts()) {
        if (!part.isSatisfiedBy(entry.getValue())) {
          return withoutValue(violation.path().element(entry.getKey()), part);
        }
      }
    }
    throw new IllegalArgumentException("every value satisfies the constraint");
  }

  private static String withoutValue(Violation.Path path, Constraint constraint) {
    return "Value at '" + path.names() + "'" + FAILED + constraint.message();
  }

  /** Lists the elements before the first repetition in byte order, and the rest as sent. */
  private static String duplicates(AttributeValue.Type type, List<String> elements) {
    if (type == AttributeValue.Type.NS) {
      return INVALID + "Input collection contains duplicates.";
    }
    boolean binary = type == AttributeValue.Type.BS;
    List<String> listed =
        new ArrayList<>(elements.subList(0, Math.min(elements.size(), MAX_QUOTED_ELEMENTS)));
    Set<String> seen = new HashSet<>();
    int distinct = 0;
    while (distinct < listed.size() && seen.add(listed.get(distinct))) {
      distinct++;
    }
    Map<String, byte[]> bytes =
        seen.stream()
            .collect(
                Collectors.toMap(
                    text -> text,
                    text -> binary ? Base64.getDecoder().decode(text) : text.getBytes(UTF_8)));
    listed.subList(0, distinct).sort(Comparator.comparing(bytes::get, Arrays::compareUnsigned));
    return OlderLayer.duplicates(
        type, "[\"" + String.join(binary ? "\",\"" : "\", \"", listed) + "\"]");
  }

  private String prefixed(String sentence) {
    return this == PLAIN ? sentence : one(sentence);
  }

  private static String one(String sentence) {
    return OlderLayer.envelope(List.of(sentence));
  }
}
