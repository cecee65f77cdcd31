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
 * Declares the request members of table operations. Constraints and enum values are listed in the
 * order of DynamoDB's error messages.
 */
final class TableShapes {
  /** The TableName member. {@link TableParameters} checks its presence and length separately. */
  static final Shape.Member TABLE_NAME =
      string("TableName", nameOrArn(matching(Constraint.NAME_PATTERN)));

  static final Shape.Member BILLING_MODE =
      string("BillingMode", oneOf("PROVISIONED", "PAY_PER_REQUEST"));

  /**
   * {@link TableClass#from} checks the value, because DynamoDB has a sentence of its own for it.
   */
  static final Shape.Member TABLE_CLASS = string("TableClass");

  static final Shape.Member DELETION_PROTECTION =
      member("DeletionProtectionEnabled", Shape.Scalar.BOOLEAN);
  static final Shape.Member STREAM =
      member(
          "StreamSpecification",
          Shape.struct(
              "StreamSpecification",
              member("StreamEnabled", Shape.Scalar.BOOLEAN, present()),
              string(
                  "StreamViewType",
                  oneOf("NEW_IMAGE", "OLD_IMAGE", "NEW_AND_OLD_IMAGES", "KEYS_ONLY"))));
  static final Shape.Member ENCRYPTION = member("SSESpecification", SseSpecification.SHAPE);
  static final Shape.Member THROUGHPUT = member("ProvisionedThroughput", throughput());
  static final Shape.Member ON_DEMAND =
      member(
          "OnDemandThroughput",
          Shape.struct(
              "OnDemandThroughput",
              member("MaxReadRequestUnits", Shape.Scalar.LONG),
              member("MaxWriteRequestUnits", Shape.Scalar.LONG)));
  static final Shape.Member WARM =
      member(
          "WarmThroughput",
          Shape.struct(
              "WarmThroughput",
              member("ReadUnitsPerSecond", Shape.Scalar.LONG, atLeast(1)),
              member("WriteUnitsPerSecond", Shape.Scalar.LONG, atLeast(1))));

  static final Shape.Member ATTRIBUTE_NAME =
      string("AttributeName", present(), minLength(1), maxLength(255));

  private static final Shape DEFINITIONS =
      Shape.list(
          Shape.element(
              "AttributeDefinition",
              ATTRIBUTE_NAME,
              string("AttributeType", present(), oneOf("B", "N", "S"))));

  static final Shape.Member ATTRIBUTE_DEFINITIONS =
      member("AttributeDefinitions", DEFINITIONS, present());
  static final Shape.Member NEW_ATTRIBUTE_DEFINITIONS = member("AttributeDefinitions", DEFINITIONS);

  /** The key of a table. */
  static final Shape.Member KEY_SCHEMA =
      keySchema(string("KeyType", present(), oneOf("HASH", "RANGE")), 2);

  /**
   * An index's KeyType has no enum constraint, because DynamoDB reports a wrong value in a later
   * check.
   */
  private static final Shape.Member INDEX_KEY_TYPE = string("KeyType", present());

  private static final Shape.Member LOCAL_KEY_SCHEMA = keySchema(INDEX_KEY_TYPE, 2);

  /** DynamoDB allows four HASH and four RANGE attributes. */
  private static final Shape.Member GLOBAL_KEY_SCHEMA = keySchema(INDEX_KEY_TYPE, 8);

  static final Shape.Member INDEX_NAME = Shapes.name("IndexName");

  static final Shape.Member PROJECTION =
      member(
          "Projection",
          Shape.struct(
              "Projection",
              string("ProjectionType", oneOf("ALL", "INCLUDE", "KEYS_ONLY")),
              member(
                  "NonKeyAttributes",
                  Shape.list(Shape.Scalar.STRING),
                  minLength(1),
                  maxLength(20))),
          present());

  static final Shape.Member GLOBAL_INDEXES =
      member(
          "GlobalSecondaryIndexes",
          Shape.list(
              Shape.element(
                  "GlobalSecondaryIndex",
                  INDEX_NAME,
                  GLOBAL_KEY_SCHEMA,
                  PROJECTION,
                  THROUGHPUT,
                  ON_DEMAND,
                  WARM)));
  static final Shape.Member LOCAL_INDEXES =
      member(
          "LocalSecondaryIndexes",
          Shape.list(
              Shape.element("LocalSecondaryIndex", INDEX_NAME, LOCAL_KEY_SCHEMA, PROJECTION)));

  static final Shape.Member INDEX_UPDATES =
      member(
          "GlobalSecondaryIndexUpdates",
          Shape.list(
              Shape.element(
                  "GlobalSecondaryIndexUpdate",
                  member(
                      "Update",
                      Shape.struct(
                          "UpdateGlobalSecondaryIndexAction",
                          INDEX_NAME,
                          THROUGHPUT,
                          ON_DEMAND,
                          WARM)),
                  member(
                      "Create",
                      Shape.struct(
                          "CreateGlobalSecondaryIndexAction",
                          PROJECTION,
                          INDEX_NAME,
                          THROUGHPUT,
                          GLOBAL_KEY_SCHEMA,
                          ON_DEMAND,
                          WARM)),
                  member("Delete", Shape.struct("DeleteGlobalSecondaryIndexAction", INDEX_NAME)))));

  private TableShapes() {}

  private static Shape.Member keySchema(Shape.Member keyType, int maxElements) {
    return member(
        "KeySchema",
        Shape.list(Shape.element("KeySchemaElement", ATTRIBUTE_NAME, keyType)),
        present(),
        minLength(1),
        maxLength(maxElements));
  }

  private static Shape throughput() {
    return Shape.struct(
        "ProvisionedThroughput",
        member("WriteCapacityUnits", Shape.Scalar.LONG, present(), atLeast(1)),
        member("ReadCapacityUnits", Shape.Scalar.LONG, present(), atLeast(1)));
  }
}
