/**
 * Orders the change records of each table into one log, which streams and point-in-time recovery
 * read. See docs/internals/change-log.md.
 */
package io.stillpoint.engine.changelog;
