/** The Cassandra backend: its OSGi component, settings and instance lifecycle. */
package io.stillpoint.cassandra;
