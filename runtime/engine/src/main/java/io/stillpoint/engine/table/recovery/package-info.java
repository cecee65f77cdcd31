/**
 * Detects disagreements between the name registry and the instances after a restore or data loss,
 * and resolves them on request. See docs/operating/database-rollback.md.
 */
package io.stillpoint.engine.table.recovery;
