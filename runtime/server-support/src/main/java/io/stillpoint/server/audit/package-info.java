/**
 * The events of the audit trail (OPS-10), which the launcher writes to {@code log/}, and safe text
 * for other logs.
 */
package io.stillpoint.server.audit;
