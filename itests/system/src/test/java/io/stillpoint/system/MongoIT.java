package io.stillpoint.system;

import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/** Repeats the SDK tests with tables on MongoDB. */
class MongoIT {
  @Nested
  @OnMongo
  class Batches extends BatchesIT {
    Batches(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnMongo
  class Cities extends CitiesIT {
    Cities(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnMongo
  @Tag("slow")
  class Concurrency extends ConcurrencyIT {
    Concurrency(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnMongo
  class Indexes extends IndexesIT {
    Indexes(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnMongo
  class Items extends ItemsIT {
    Items(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnMongo
  class LegacyParameters extends LegacyParametersIT {
    LegacyParameters(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnMongo
  class MultiAttributeKeys extends MultiAttributeKeysIT {
    MultiAttributeKeys(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnMongo
  class Numbers extends NumbersIT {
    Numbers(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnMongo
  class Partiql extends PartiqlIT {
    Partiql(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnMongo
  class TimeToLive extends TimeToLiveIT {
    TimeToLive(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnMongo
  class Queries extends QueriesIT {
    Queries(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnMongo
  @Tag("slow")
  class RacingReads extends RacingReadsIT {
    RacingReads(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnMongo
  class PointInTime extends PointInTimeIT {
    PointInTime(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnMongo
  class Streams extends StreamsIT {
    Streams(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnMongo
  class Tables extends TablesIT {
    Tables(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnMongo
  class Transactions extends TransactionsIT {
    Transactions(DynamoDbClient client) {
      super(client);
    }
  }
}
