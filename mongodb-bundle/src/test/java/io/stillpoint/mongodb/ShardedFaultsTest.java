package io.stillpoint.mongodb;

import io.stillpoint.fixtures.mongodb.ClusterClient;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/**
 * Repeats the tests of commits, queries, the catalog and the segment index on a sharded cluster.
 */
@Tag("sharded")
@Tag("MONGO-7")
class ShardedFaultsTest {
  @Nested
  class Commits extends CommitFaultsTest {
    @Override
    ClusterClient cluster() {
      return ClusterClient.shared();
    }
  }

  @Nested
  class Queries extends QueryTest {
    @Override
    ClusterClient cluster() {
      return ClusterClient.shared();
    }
  }

  @Nested
  class Segments extends SegmentIndexTest {
    @Override
    ClusterClient cluster() {
      return ClusterClient.shared();
    }
  }

  @Nested
  class Catalogs extends CatalogTest {
    @Override
    ClusterClient cluster() {
      return ClusterClient.shared();
    }
  }
}
