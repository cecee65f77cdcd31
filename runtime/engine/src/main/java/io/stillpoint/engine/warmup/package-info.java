/** Warms up the request path of a starting server, while other servers serve the clients. */
package io.stillpoint.engine.warmup;
