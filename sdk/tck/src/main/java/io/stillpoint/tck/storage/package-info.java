/**
 * Contract tests for {@code io.stillpoint.api.storage}. Each abstract class covers one topic and
 * can be extended on its own.
 */
package io.stillpoint.tck.storage;
