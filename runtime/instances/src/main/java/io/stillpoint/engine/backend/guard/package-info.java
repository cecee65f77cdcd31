/**
 * Wraps backend services to detect contract violations (RT-6): unexpected exceptions, invalid
 * responses and calls that never return. A violation fails one call and counts toward quarantine;
 * see docs/operating/plugins.md.
 */
package io.stillpoint.engine.backend.guard;
