// An ordinary Lambda handler for a DynamoDB stream. Nothing in it is specific to Stillpoint.
exports.handler = async (event) => {
  for (const { eventName, dynamodb } of event.Records) {
    console.log(eventName, JSON.stringify(dynamodb.NewImage ?? dynamodb.Keys));
  }
  return { batchItemFailures: [] };
};
