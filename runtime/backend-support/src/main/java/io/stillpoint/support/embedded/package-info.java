/**
 * Turns an embedded, ordered key-value store into a backend. A vendor implements {@link
 * io.stillpoint.support.embedded.OrderedStore}, describes the backend with {@link
 * io.stillpoint.support.embedded.EmbeddedBackend}, and extends {@link
 * io.stillpoint.support.embedded.EmbeddedComponent}.
 */
package io.stillpoint.support.embedded;
