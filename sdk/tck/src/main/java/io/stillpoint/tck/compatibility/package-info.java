/** Records TCK results and generates the backend compatibility table from them. */
package io.stillpoint.tck.compatibility;
