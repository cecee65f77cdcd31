/**
 * Completes deferred drops: removes the data of deleted tables and indexes once it is no longer in
 * use. A backend implements {@link io.stillpoint.support.drop.DropQueue} and runs one {@link
 * io.stillpoint.support.drop.DropPoller} per instance.
 */
package io.stillpoint.support.drop;
