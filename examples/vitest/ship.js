import { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { DynamoDBDocument } from '@aws-sdk/lib-dynamodb';

export const handler = (event) => ship(new DynamoDBClient(), process.env.ORDERS, event.id);

/** Marks a paid order as shipped, and returns it. */
export async function ship(client, table, id) {
  const { Attributes } = await DynamoDBDocument.from(client).update({
    TableName: table,
    Key: { id },
    ConditionExpression: 'progress = :paid',
    UpdateExpression: 'SET progress = :shipped',
    ExpressionAttributeValues: { ':paid': 'paid', ':shipped': 'shipped' },
    ReturnValues: 'ALL_NEW',
  });
  return Attributes;
}
