package io.stillpoint.engine.backend.guard;

/**
 * A violation of the storage contract by a backend instance.
 *
 * @param instance the instance name
 * @param description a verb phrase whose subject is the instance, such as {@code threw X in read}
 */
public record ContractViolation(String instance, String description) {}
