package io.stillpoint.format.table;

import io.stillpoint.format.item.AttributeValue;
import java.util.Map;
import java.util.function.Function;

/**
 * Names an optional table setting and converts it to and from a map in the table document. Each
 * setting has one constant of this type.
 *
 * @param name the stored name, which must never change
 * @param <T> the setting's immutable value
 */
public record TableSetting<T>(
    String name,
    Function<T, Map<String, AttributeValue>> encoder,
    Function<DocumentFields, T> decoder) {}
