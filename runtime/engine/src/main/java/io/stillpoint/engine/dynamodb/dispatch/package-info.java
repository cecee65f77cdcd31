/**
 * The top layer of the request path: selects the operation, applies admission control and timeouts,
 * chooses a thread, and converts failures to responses.
 */
package io.stillpoint.engine.dynamodb.dispatch;
