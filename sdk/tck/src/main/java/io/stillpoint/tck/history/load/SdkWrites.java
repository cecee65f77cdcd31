package io.stillpoint.tck.history.load;

import io.stillpoint.tck.history.Condition;
import io.stillpoint.tck.history.Image;
import io.stillpoint.tck.history.Mutation;
import io.stillpoint.tck.history.Operation.Returns;
import io.stillpoint.tck.history.Operation.Transaction;
import io.stillpoint.tck.history.Operation.Write;
import io.stillpoint.tck.history.Outcome;
import io.stillpoint.tck.history.check.TableModel;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.ReturnValue;
import software.amazon.awssdk.services.dynamodb.model.ReturnValuesOnConditionCheckFailure;
import software.amazon.awssdk.services.dynamodb.model.TransactWriteItem;

/** Sends the write requests of {@link SdkClient}. SDK exceptions propagate to the caller. */
final class SdkWrites {
  private final DynamoDbClient sdk;
  private final TableModel table;

  SdkWrites(DynamoDbClient sdk, TableModel table) {
    this.sdk = sdk;
    this.table = table;
  }

  Outcome execute(Write write) {
    Map<String, AttributeValue> key = SdkItems.key(table, write.key());
    var expressions = new SdkExpressions(table.hash(), write.mutation(), write.condition());
    var onFailure = onFailure(write.condition());
    ReturnValue returns = ReturnValue.fromValue(write.returns().name());
    Map<String, AttributeValue> returned =
        switch (write.mutation()) {
          case Mutation.Put put ->
              sdk.putItem(r ->
                      r.tableName(table.name())
                          .item(SdkItems.item(table, write.key(), put.image()))
                          .conditionExpression(expressions.condition())
                          .expressionAttributeNames(expressions.names())
                          .expressionAttributeValues(expressions.values())
                          .returnValues(returns)
                          .returnValuesOnConditionCheckFailure(onFailure))
                  .attributes();
          case Mutation.Delete _ ->
              sdk.deleteItem(r ->
                      r.tableName(table.name())
                          .key(key)
                          .conditionExpression(expressions.condition())
                          .expressionAttributeNames(expressions.names())
                          .expressionAttributeValues(expressions.values())
                          .returnValues(returns)
                          .returnValuesOnConditionCheckFailure(onFailure))
                  .attributes();
          case Mutation.Update _ ->
              sdk.updateItem(r ->
                      r.tableName(table.name())
                          .key(key)
                          .updateExpression(expressions.update())
                          .conditionExpression(expressions.condition())
                          .expressionAttributeNames(expressions.names())
                          .expressionAttributeValues(expressions.values())
                          .returnValues(returns)
                          .returnValuesOnConditionCheckFailure(onFailure))
                  .attributes();
          default ->
              throw new IllegalArgumentException(
                  "A condition check requires a transaction: " + write);
        };
    return write.returns() == Returns.NONE ? Outcome.DONE : Outcome.ok(image(write, returned));
  }

  Outcome executeTransaction(Transaction transaction) {
    var items = transaction.writes().stream().map(this::item).toList();
    sdk.transactWriteItems(r -> r.transactItems(items));
    return Outcome.DONE;
  }

  private Image image(Write write, Map<String, AttributeValue> returned) {
    boolean createsItem = write.mutation().apply(Image.ABSENT).exists();
    if (returned.isEmpty() && write.returns() == Returns.ALL_NEW && createsItem) {
      throw new IllegalStateException("ALL_NEW returned nothing: " + write);
    }
    return SdkItems.image(table, returned);
  }

  private TransactWriteItem item(Write write) {
    var expressions = new SdkExpressions(table.hash(), write.mutation(), write.condition());
    var onFailure = onFailure(write.condition());
    Map<String, AttributeValue> key = SdkItems.key(table, write.key());
    TransactWriteItem.Builder item = TransactWriteItem.builder();
    switch (write.mutation()) {
      case Mutation.Put put ->
          item.put(p ->
              p.tableName(table.name())
                  .item(SdkItems.item(table, write.key(), put.image()))
                  .conditionExpression(expressions.condition())
                  .expressionAttributeNames(expressions.names())
                  .expressionAttributeValues(expressions.values())
                  .returnValuesOnConditionCheckFailure(onFailure));
      case Mutation.Delete _ ->
          item.delete(d ->
              d.tableName(table.name())
                  .key(key)
                  .conditionExpression(expressions.condition())
                  .expressionAttributeNames(expressions.names())
                  .expressionAttributeValues(expressions.values())
                  .returnValuesOnConditionCheckFailure(onFailure));
      case Mutation.Update _ ->
          item.update(u ->
              u.tableName(table.name())
                  .key(key)
                  .updateExpression(expressions.update())
                  .conditionExpression(expressions.condition())
                  .expressionAttributeNames(expressions.names())
                  .expressionAttributeValues(expressions.values())
                  .returnValuesOnConditionCheckFailure(onFailure));
      default ->
          item.conditionCheck(c ->
              c.tableName(table.name())
                  .key(key)
                  .conditionExpression(expressions.condition())
                  .expressionAttributeNames(expressions.names())
                  .expressionAttributeValues(expressions.values())
                  .returnValuesOnConditionCheckFailure(onFailure));
    }
    return item.build();
  }

  private static @Nullable ReturnValuesOnConditionCheckFailure onFailure(Condition condition) {
    return condition instanceof Condition.Always
        ? null
        : ReturnValuesOnConditionCheckFailure.ALL_OLD;
  }
}
