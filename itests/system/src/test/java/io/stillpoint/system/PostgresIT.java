package io.stillpoint.system;

/** Repeats the SDK tests with tables on PostgreSQL. */
@OnPostgres
class PostgresIT extends BackendSuite {}
