/**
 * Resolves table names to backend instances, and stores table intents and swap records.
 *
 * <p>The name registry in the metadata store is authoritative for names. Each instance is
 * authoritative for the definitions and states of its tables. Requests obtain a {@code TableHandle}
 * from the {@code TableDirectory}, which caches both.
 */
package io.stillpoint.engine.catalog;
