/** Implements the coordination store, which lets a SQLite instance hold the metadata store. */
package io.stillpoint.sqlite.coordination;
