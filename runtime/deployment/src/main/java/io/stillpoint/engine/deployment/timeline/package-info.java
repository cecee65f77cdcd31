/**
 * The stored records by which servers recognize an instance's database and its history. {@code
 * Timelines} applies the rule; see docs/internals/timelines.md.
 */
package io.stillpoint.engine.deployment.timeline;
