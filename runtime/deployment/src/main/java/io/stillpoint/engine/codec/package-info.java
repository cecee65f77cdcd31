/**
 * Converts the engine's stored records to and from bytes. Start at {@link
 * io.stillpoint.engine.codec.RecordCodec}. Items, keys and table definitions have their own
 * encodings, in {@code io.stillpoint.format}.
 */
package io.stillpoint.engine.codec;
