/**
 * Creates and deletes tables crash-safely, and advances their status in the background. {@code
 * TableLifecycle} defines the steps, and {@code ControlPlane} schedules the background work.
 */
package io.stillpoint.engine.table.lifecycle;
