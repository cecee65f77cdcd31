/** The test hook of the engine's multi-step operations. */
package io.stillpoint.server.hook;
