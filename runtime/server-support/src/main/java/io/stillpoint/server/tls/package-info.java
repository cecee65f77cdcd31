/** Server-side TLS from PEM files. */
package io.stillpoint.server.tls;
