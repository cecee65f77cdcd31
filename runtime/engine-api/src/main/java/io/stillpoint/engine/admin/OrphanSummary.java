package io.stillpoint.engine.admin;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * Describes an orphan, or an instance that could not be searched for orphans. An orphan is stored
 * data that belongs to no table, a table missing from the name registry, or a copy left behind by a
 * swap.
 *
 * @param name the name to pass to {@link Tables#reclaim}; empty if the instance could not be
 *     searched or the table has deletion protection
 * @param bytes the approximate size, if known
 * @param problem an explanation if the search failed or the orphan is a whole table; otherwise
 *     empty
 */
public record OrphanSummary(
    String instance, String name, OptionalLong bytes, Optional<String> problem) {}
