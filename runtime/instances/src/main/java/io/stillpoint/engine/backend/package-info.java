/**
 * Controls access to backend instances (RT-1). {@code BackendServiceTracker} follows the OSGi
 * service registry, {@code BackendDirectory} leases the services to calls, and bulkheads,
 * suspensions and quarantine limit those calls. Higher layers never keep a storage service beyond
 * one call.
 */
package io.stillpoint.engine.backend;
