/** Reads the gzip data of requests and imports. */
package io.stillpoint.protocol.gzip;
