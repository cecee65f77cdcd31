/**
 * Contract tests for {@code io.stillpoint.api.coordination}. They test a backend's own store, or
 * else the server's generic one on that backend.
 */
package io.stillpoint.tck.coordination;
