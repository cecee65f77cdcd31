/** Stores table definitions, assigns their spaces to CQL tables, and removes deleted data. */
package io.stillpoint.cassandra.catalog;
