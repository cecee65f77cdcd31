/** Records API requests in the audit trail. */
package io.stillpoint.engine.audit;
