package io.stillpoint.protocol.model;

import static io.stillpoint.protocol.validation.Constraint.maxLength;
import static io.stillpoint.protocol.validation.Constraint.minLength;
import static io.stillpoint.protocol.validation.Shape.member;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Constraint;
import io.stillpoint.protocol.validation.Fault;
import io.stillpoint.protocol.validation.FaultException;
import io.stillpoint.protocol.validation.NewerLayer;
import io.stillpoint.protocol.validation.Shape;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A validated BatchWriteItem request with at most 25 puts and deletes. The operation checks for
 * duplicate keys later, because that needs the key schemas.
 *
 * @param tables the writes to each distinct table, in request order
 */
public record BatchWriteItem(
    List<Writes> tables,
    ReturnConsumedCapacity returnConsumedCapacity,
    ReturnItemCollectionMetrics returnItemCollectionMetrics) {
  private static final int MAX_WRITES = 25;

  /** The writes of one table, in the order of the request. */
  public record Writes(TableRef table, List<Write> writes) {
    public Writes {
      writes = List.copyOf(writes);
    }
  }

  /** A put or a delete. */
  public sealed interface Write {}

  /**
   * Puts an item.
   *
   * @param item at most 400 KB; its keys are checked once the table is known
   */
  public record Put(Map<String, AttributeValue> item) implements Write {}

  /**
   * Deletes an item.
   *
   * @param key checked against the key schema once the table is known
   */
  public record Delete(Map<String, AttributeValue> key) implements Write {}

  public BatchWriteItem {
    tables = List.copyOf(tables);
  }

  private static final Shape.Struct SHAPE =
      Shape.struct(
          "BatchWriteItemInput",
          member(
              "RequestItems",
              Shape.map(
                  Shape.innerList(
                      Shape.element(
                          "WriteRequest",
                          member("DeleteRequest", Shape.struct("DeleteRequest", Shapes.KEY)),
                          member("PutRequest", Shape.struct("PutRequest", Shapes.ITEM)))),
                  "java.util.List<" + Shape.PACKAGE + "WriteRequest>"),
              minLength(1),
              Shapes.TABLE_NAMES,
              Constraint.mapValues(maxLength(MAX_WRITES), minLength(1))),
          Shapes.CONSUMED_CAPACITY,
          Shapes.COLLECTION_METRICS);

  /**
   * Validates and decodes a request body.
   *
   * @throws io.stillpoint.protocol.error.ServiceException with DynamoDB's error if the body is
   *     invalid
   */
  public static BatchWriteItem from(Json.Obj request) {
    return NewerLayer.PLAIN.validate(request, () -> decode(request));
  }

  private static BatchWriteItem decode(Json.Obj request) {
    Input input = Parameters.validateBatch(request, SHAPE, "BatchWriteItem");
    Input tables = input.requiredStruct("RequestItems");
    Set<String> names = tables.object().members().keySet();
    if (names.stream().mapToInt(name -> tables.structList(name).size()).sum() > MAX_WRITES) {
      throw Input.invalid("Too many items requested for the BatchWriteItem call");
    }
    List<Writes> all = new ArrayList<>();
    for (String name : names) {
      List<Input> requests = tables.structList(name);
      if (requests.stream().anyMatch(r -> r.has("PutRequest") == r.has("DeleteRequest"))) {
        // DynamoDB words this as it does an attribute value of two types.
        throw new FaultException(new Fault.DataTypes(2));
      }
      all.add(new Writes(TableRef.of(name), requests.stream().map(BatchWriteItem::write).toList()));
    }
    Parameters.checkDistinct(all.stream().map(Writes::table).toList());
    return new BatchWriteItem(
        all, Parameters.consumedCapacity(input), Parameters.collectionMetrics(input));
  }

  private static Write write(Input request) {
    if (request.has("DeleteRequest")) {
      return new Delete(request.requiredStruct("DeleteRequest").requiredAttributes("Key"));
    }
    Map<String, AttributeValue> item =
        request.requiredStruct("PutRequest").requiredAttributes("Item");
    Parameters.checkSize(item);
    return new Put(item);
  }
}
