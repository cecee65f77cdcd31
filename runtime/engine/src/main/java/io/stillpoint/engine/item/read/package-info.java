/**
 * Typed read executors. They take bound expressions and attribute values and know nothing of the
 * request or response format. {@link ItemReader} reads by key; {@link RangeReader} reads pages of a
 * query or scan.
 */
package io.stillpoint.engine.item.read;
