package io.stillpoint.engine.admin;

import java.time.Duration;

/**
 * Summarizes an instance's contract violations.
 *
 * @param failures the number of violations since the server started or the quarantine was last
 *     lifted
 * @param cause the latest violation, phrased to follow the instance name in a sentence
 * @param remaining the time until the quarantine ends; zero if the instance is not quarantined
 */
public record QuarantineSummary(String instance, int failures, String cause, Duration remaining) {}
