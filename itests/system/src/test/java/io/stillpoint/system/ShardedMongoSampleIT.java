package io.stillpoint.system;

import org.junit.jupiter.api.Tag;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/** The part of {@link ShardedMongoIT} that the default build runs. */
@OnShardedMongo
@Tag("MONGO-7")
class ShardedMongoSampleIT extends TransactionsIT {
  ShardedMongoSampleIT(DynamoDbClient client) {
    super(client);
  }
}
