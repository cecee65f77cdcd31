/** Wires the request path together, and publishes it as a component. */
package io.stillpoint.engine;
