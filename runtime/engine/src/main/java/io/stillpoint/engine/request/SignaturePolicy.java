package io.stillpoint.engine.request;

/**
 * Tells a transport whether it may listen on addresses other than loopback. The engine registers
 * this OSGi service once it has read the access keys, and replaces it when the first key appears.
 *
 * @param required whether every request must be signed
 */
public record SignaturePolicy(boolean required) {}
