/** Implements the storage contract on top of the catalog and the commit protocol. */
package io.stillpoint.cassandra.storage;
