/**
 * The {@code contract:run} command, which tests the coordination contract in a separate process.
 */
package io.stillpoint.console.contract;
