/**
 * Generates combinations of sizes, writes, pages and snapshots, and checks the backend's answers
 * against the reference model. Start with {@link io.stillpoint.tck.model.Generator}.
 */
package io.stillpoint.tck.model;
