/** The events of the audit trail (OPS-10), which the launcher writes to {@code log/}. */
package io.stillpoint.server.audit;
