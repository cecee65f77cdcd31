package io.stillpoint.system;

/** Repeats the SDK tests with tables on MongoDB. */
@OnMongo
class MongoIT extends BackendSuite {}
