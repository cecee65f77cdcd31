/**
 * Runs long background tasks as jobs queued in the metadata store. A server claims a job, receives
 * a fencing token and saves progress regularly. Another server takes over if the lease expires.
 */
package io.stillpoint.engine.job;
