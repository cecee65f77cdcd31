/**
 * Tests the coordination contract with clients in separate processes, which can be killed and
 * paused.
 */
package io.stillpoint.tck.process;
