package io.stillpoint.protocol.model;

import static io.stillpoint.protocol.validation.Constraint.maxLength;
import static io.stillpoint.protocol.validation.Constraint.minLength;
import static io.stillpoint.protocol.validation.Shape.member;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Constraint;
import io.stillpoint.protocol.validation.Shape;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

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
          Shapes.CONSUMED_CAPACITY,
          Shapes.COLLECTION_METRICS,
          member(
              "RequestItems",
              Shape.map(
                  Shape.innerList(
                      Shape.element(
                          "WriteRequest",
                          member("DeleteRequest", Shape.struct("DeleteRequest", Shapes.KEY)),
                          member("PutRequest", Shape.struct("PutRequest", Shapes.ITEM)))),
                  "java.util.List<" + Shape.PACKAGE + "WriteRequest>"),
              Shapes.TABLE_NAMES,
              Constraint.mapValues(maxLength(MAX_WRITES), minLength(1))));

  /**
   * Validates and decodes a request body.
   *
   * @throws io.stillpoint.protocol.error.ServiceException with DynamoDB's error if the body is
   *     invalid
   */
  public static BatchWriteItem from(Json.Obj request) {
    Input input = Parameters.validateBatch(request, SHAPE, "BatchWriteItem");
    Input tables = input.requiredStruct("RequestItems");
    List<Writes> all = new ArrayList<>();
    int count = 0;
    for (String name : tables.object().members().keySet()) {
      List<Input> requests = tables.structList(name);
      if (requests.stream().anyMatch(r -> r.has("PutRequest") == r.has("DeleteRequest"))) {
        throw Input.invalid(
            "Supplied AttributeValue has more than one datatypes set, must contain exactly one of"
                + " the supported datatypes");
      }
      List<Write> writes = requests.stream().map(BatchWriteItem::write).toList();
      count += writes.size();
      if (count > MAX_WRITES) {
        throw Input.invalid("Too many items requested for the BatchWriteItem call");
      }
      all.add(new Writes(TableRef.of(name), writes));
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
