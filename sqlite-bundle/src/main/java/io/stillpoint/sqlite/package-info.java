/** The SQLite backend: configuration, OSGi component and instance lifecycle. */
package io.stillpoint.sqlite;
