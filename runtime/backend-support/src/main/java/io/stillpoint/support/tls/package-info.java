/** The certificates that a TLS client trusts. */
package io.stillpoint.support.tls;
