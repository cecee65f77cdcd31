/**
 * Makes the segments of a parallel scan cheap on a database that stores entries in key order. See
 * docs/decisions/segment-index.md.
 */
package io.stillpoint.support.segment;
