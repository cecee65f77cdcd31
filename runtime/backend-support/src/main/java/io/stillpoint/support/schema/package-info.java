/** Checks the format number of a database before it is used. */
package io.stillpoint.support.schema;
