/** Maps spaces and entries to CQL tables and rows. See docs/internals/cassandra.md. */
package io.stillpoint.cassandra.layout;
