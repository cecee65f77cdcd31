/** Parses request bodies within memory and depth limits, and writes JSON responses. */
package io.stillpoint.protocol.json;
