/**
 * Connects a backend to the TCK: the interfaces that a vendor implements in test code, and the base
 * class and assertions that all contracts share. See docs/writing-a-backend/tck.md.
 */
package io.stillpoint.tck.harness;
