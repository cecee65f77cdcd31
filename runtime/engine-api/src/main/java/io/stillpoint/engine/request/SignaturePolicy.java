package io.stillpoint.engine.request;

/**
 * Tells a transport whether it may listen on addresses other than loopback. The engine registers
 * this OSGi service once it has read the access keys, and replaces it when the first key appears.
 *
 * @param required whether every request must be signed
 */
public record SignaturePolicy(boolean required) {
  /** The framework property that is true if unsigned requests may arrive on any address. */
  public static final String NO_AUTH = "stillpoint.noAuth";

  /** The service property that says why the server must not start; absent if it may. */
  public static final String REFUSAL = "stillpoint.refusal";
}
