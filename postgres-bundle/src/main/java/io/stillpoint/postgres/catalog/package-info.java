/**
 * Maps tables to PostgreSQL relations and manages their life cycle: definitions, revision fences,
 * creation, alteration, deletion and orphans. Start at {@link
 * io.stillpoint.postgres.catalog.Layout}.
 */
package io.stillpoint.postgres.catalog;
