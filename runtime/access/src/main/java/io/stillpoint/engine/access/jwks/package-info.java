/** Reads and fetches the public keys of issuers: JSON Web Key Sets (RFC 7517). */
package io.stillpoint.engine.access.jwks;
