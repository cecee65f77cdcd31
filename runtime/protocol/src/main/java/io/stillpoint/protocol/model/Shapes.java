package io.stillpoint.protocol.model;

import static io.stillpoint.protocol.validation.Constraint.atLeast;
import static io.stillpoint.protocol.validation.Constraint.matching;
import static io.stillpoint.protocol.validation.Constraint.maxLength;
import static io.stillpoint.protocol.validation.Constraint.minLength;
import static io.stillpoint.protocol.validation.Constraint.nameOrArn;
import static io.stillpoint.protocol.validation.Constraint.oneOf;
import static io.stillpoint.protocol.validation.Constraint.present;
import static io.stillpoint.protocol.validation.Shape.member;
import static io.stillpoint.protocol.validation.Shape.string;

import io.stillpoint.protocol.validation.Constraint;
import io.stillpoint.protocol.validation.Shape;

/**
 * Declares the request members that item operations share. Constraints and enum values are listed
 * in the order of DynamoDB's error messages.
 */
final class Shapes {
  static final Shape.Member CONSUMED_CAPACITY =
      string("ReturnConsumedCapacity", oneOf("INDEXES", "TOTAL", "NONE"));
  static final Shape.Member COLLECTION_METRICS =
      string("ReturnItemCollectionMetrics", oneOf("SIZE", "NONE"));
  static final Shape.Member ON_CONDITION_FAILURE =
      string("ReturnValuesOnConditionCheckFailure", oneOf("ALL_OLD", "NONE"));
  static final Shape.Member RETURN_VALUES =
      string("ReturnValues", oneOf("ALL_NEW", "UPDATED_OLD", "ALL_OLD", "NONE", "UPDATED_NEW"));
  static final Shape.Member KEY = member("Key", Shape.attributes(), present());
  static final Shape.Member ITEM = member("Item", Shape.attributes(), present());
  static final Shape.Member CONDITION = string("ConditionExpression");
  static final Shape.Member PROJECTION = string("ProjectionExpression");
  static final Shape.Member FILTER = string("FilterExpression");
  static final Shape.Member NAMES = member("ExpressionAttributeNames", Shape.names());
  static final Shape.Member VALUES = member("ExpressionAttributeValues", Shape.attributes());
  static final Shape.Member CONSISTENT_READ = member("ConsistentRead", Shape.Scalar.BOOLEAN);
  static final Shape.Member INDEX_NAME = optionalName("IndexName");
  static final Shape.Member ATTRIBUTES_TO_GET =
      member("AttributesToGet", Shape.list(Shape.Scalar.STRING), minLength(1), maxLength(255));
  static final Shape.Member CONDITIONAL_OPERATOR =
      string("ConditionalOperator", oneOf("OR", "AND"));

  static final Shape.Member SELECT =
      string(
          "Select",
          oneOf("SPECIFIC_ATTRIBUTES", "COUNT", "ALL_ATTRIBUTES", "ALL_PROJECTED_ATTRIBUTES"));
  static final Shape.Member LIMIT = member("Limit", Shape.Scalar.INTEGER, atLeast(1));
  static final Shape.Member START_KEY = member("ExclusiveStartKey", Shape.attributes());

  /** The TableName member of item operations. */
  static final Shape.Member TABLE_NAME =
      string("TableName", present(), minLength(1), nameOrArn(Constraint.tableName()));

  /** The constraints on the keys of a batch's RequestItems map. */
  static final Constraint TABLE_NAMES =
      Constraint.mapKeys(
          nameOrArn(maxLength(255)),
          nameOrArn(minLength(3)),
          nameOrArn(matching(Constraint.NAME_PATTERN)));

  private Shapes() {}

  /** Declares an optional member that holds a table's name or ARN. */
  static Shape.Member optionalTable(String name) {
    return string(name, TABLE_NAME.constraints().stream().skip(1).toArray(Constraint[]::new));
  }

  /** Declares an optional member that holds the name of a table or index, but no ARN. */
  static Shape.Member optionalName(String member) {
    return string(
        member,
        matching(Constraint.NAME_PATTERN),
        Constraint.nameLongEnough(),
        Constraint.nameShortEnough());
  }

  /** Declares a required member that holds the name of a table, index or backup, but no ARN. */
  static Shape.Member name(String member) {
    return string(
        member,
        present(),
        matching(Constraint.NAME_PATTERN),
        Constraint.nameLongEnough(),
        Constraint.nameShortEnough());
  }
}
