package io.stillpoint.mongodb.tck;

import io.stillpoint.fixtures.mongodb.MongoBinaries;
import io.stillpoint.tck.harness.BackendSource;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.storage.CommitContract;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** The contracts that the default build runs on MongoDB. */
@Tag("sample")
class MongoSampleTest implements BackendSource {
  @BeforeAll
  static void requireServer() {
    MongoBinaries.mongod();
  }

  @Override
  public BackendUnderTest backend() {
    return new MongoUnderTest();
  }

  @Nested
  class Commits extends CommitContract {}
}
