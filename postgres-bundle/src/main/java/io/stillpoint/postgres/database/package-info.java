/**
 * Provides database access: connections, transactions, schema migrations, server membership and
 * error classification.
 */
package io.stillpoint.postgres.database;
