/**
 * Helpers for backends that implement a coordination store.
 *
 * <p>The {@code *Sql} classes hold the statements that SQLite and PostgreSQL have in common. They
 * begin no transaction and take no explicit lock: each backend does that itself.
 */
package io.stillpoint.support.coordination;
