package io.stillpoint.system;

import io.stillpoint.examples.cities.Places;
import io.stillpoint.system.dynamics.CassandraBundleTests;
import io.stillpoint.system.dynamics.Tour;
import java.nio.file.Path;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/**
 * Repeats the SDK tests with tables on Cassandra. All tests that need one node are nested here, so
 * that they share it.
 */
class CassandraIT {
  @Nested
  @OnCassandra
  class Batches extends BatchesIT {
    Batches(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnCassandra
  class Cities extends CitiesIT {
    Cities(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnCassandra
  @Tag("slow")
  class Concurrency extends ConcurrencyIT {
    Concurrency(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnCassandra
  class Indexes extends IndexesIT {
    Indexes(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnCassandra
  class Items extends ItemsIT {
    Items(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnCassandra
  class Numbers extends NumbersIT {
    Numbers(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnCassandra
  class Queries extends QueriesIT {
    Queries(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnCassandra
  @Tag("slow")
  class RacingReads extends RacingReadsIT {
    RacingReads(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnCassandra
  class Tables extends TablesIT {
    Tables(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnCassandra
  class Transactions extends TransactionsIT {
    Transactions(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnCassandra
  class LegacyParameters extends LegacyParametersIT {
    LegacyParameters(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnCassandra
  class MultiAttributeKeys extends MultiAttributeKeysIT {
    MultiAttributeKeys(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnCassandra
  class Streams extends StreamsIT {
    Streams(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnCassandra
  class Partiql extends PartiqlIT {
    Partiql(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  @OnCassandra
  class TimeToLive extends TimeToLiveIT {
    TimeToLive(DynamoDbClient client) {
      super(client);
    }
  }

  @Nested
  class Bundle extends CassandraBundleTests {}

  @Test
  @Tag("RT-5")
  @Tag("slow")
  void movesCitiesThroughAllBackendsUnderLoad(@TempDir Path data) throws Exception {
    Tour.run(data, Places.sample());
  }

  @Nested
  @OnCassandra
  class PointInTime extends PointInTimeIT {
    PointInTime(DynamoDbClient client) {
      super(client);
    }
  }
}
