/**
 * What the servers of a deployment share below their tables: access to the metadata store, the
 * identities and timelines of the databases, the list of servers, and moves of the home.
 */
package io.stillpoint.engine.deployment;
