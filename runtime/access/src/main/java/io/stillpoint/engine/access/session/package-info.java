/** Sessions of roles, which are sealed into their tokens and stored nowhere. */
package io.stillpoint.engine.access.session;
