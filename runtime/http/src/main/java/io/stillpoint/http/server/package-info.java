/**
 * Implements the HTTP/1.1 server on Netty, with pipelining, resource limits and timeouts.
 *
 * <p>Each connection is confined to one event loop. Other threads touch only the {@link
 * QueueBudget} and the response of an {@link Exchange}. Buffers are allocated only on event loops:
 * Netty's pools use thread-locals, which on engine threads would outlive this bundle.
 */
package io.stillpoint.http.server;
