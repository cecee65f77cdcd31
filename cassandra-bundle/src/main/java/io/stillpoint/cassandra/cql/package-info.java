/** Connects to Cassandra and executes statements with deadlines. */
package io.stillpoint.cassandra.cql;
