/**
 * Connects to a replica set and runs commands, transactions and snapshot reads within deadlines.
 */
package io.stillpoint.mongodb.database;
