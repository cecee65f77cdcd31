package io.stillpoint.system;

import org.junit.jupiter.api.Tag;

/** Repeats the SDK tests with tables on two MongoDB shards. */
@OnShardedMongo
@Tag("sharded")
@Tag("MONGO-7")
class ShardedMongoIT extends BackendSuite {}
