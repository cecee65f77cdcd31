/**
 * The generic metadata store, which needs only the storage contract. The engine uses it for every
 * backend that has no coordination store of its own. It is here, and not in the engine, so that the
 * TCK can run it on a vendor's backend. See docs/internals/generic-store.md.
 */
package io.stillpoint.server.metadata;
