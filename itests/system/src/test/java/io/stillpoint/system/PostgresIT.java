package io.stillpoint.system;

import org.junit.jupiter.api.Nested;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/** Repeats the SDK tests with tables on PostgreSQL. */
class PostgresIT {
  @Nested
  @OnPostgres
  class Batches extends BatchesIT {
    Batches(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnPostgres
  class Cities extends CitiesIT {
    Cities(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnPostgres
  class Concurrency extends ConcurrencyIT {
    Concurrency(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnPostgres
  class Indexes extends IndexesIT {
    Indexes(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnPostgres
  class Items extends ItemsIT {
    Items(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnPostgres
  class LegacyParameters extends LegacyParametersIT {
    LegacyParameters(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnPostgres
  class MultiAttributeKeys extends MultiAttributeKeysIT {
    MultiAttributeKeys(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnPostgres
  class Numbers extends NumbersIT {
    Numbers(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnPostgres
  class Partiql extends PartiqlIT {
    Partiql(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnPostgres
  class TimeToLive extends TimeToLiveIT {
    TimeToLive(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnPostgres
  class Queries extends QueriesIT {
    Queries(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnPostgres
  class RacingReads extends RacingReadsIT {
    RacingReads(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnPostgres
  class PointInTime extends PointInTimeIT {
    PointInTime(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnPostgres
  class Streams extends StreamsIT {
    Streams(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnPostgres
  class Tables extends TablesIT {
    Tables(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnPostgres
  class Transactions extends TransactionsIT {
    Transactions(DynamoDbClient client) {
      super(client);
    }
  }
}
