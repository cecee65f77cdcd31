/** Verification of web identity tokens. */
package io.stillpoint.engine.access.identity;
