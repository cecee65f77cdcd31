/** The component that serves requests, and the assembly of the request path behind it. */
package io.stillpoint.engine;
