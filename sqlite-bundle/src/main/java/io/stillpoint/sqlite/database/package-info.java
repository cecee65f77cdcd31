/**
 * Manages the SQLite database: file ownership, connections, schema, checkpoints and the writer
 * thread.
 */
package io.stillpoint.sqlite.database;
