package io.stillpoint.engine.dynamodb.stream;

/** The StreamStatus of DescribeStream, with DynamoDB's names. */
enum StreamStatus {
  ENABLING,
  ENABLED,
  DISABLING,
  DISABLED
}
