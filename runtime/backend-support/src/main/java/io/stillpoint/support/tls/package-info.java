/** Server-side TLS from PEM files. */
package io.stillpoint.support.tls;
