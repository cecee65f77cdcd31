/** Helpers for backends that implement a coordination store. */
package io.stillpoint.support.coordination;
