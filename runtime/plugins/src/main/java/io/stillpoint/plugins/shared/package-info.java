/** Turns commands into declarations for all servers, and applies declarations to this one. */
package io.stillpoint.plugins.shared;
