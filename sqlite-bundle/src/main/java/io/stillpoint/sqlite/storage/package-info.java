/** Implements the storage contract on SQLite: catalog, reads, batches and background deletion. */
package io.stillpoint.sqlite.storage;
