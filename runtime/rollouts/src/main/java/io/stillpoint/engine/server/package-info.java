/** Reports this server to the others that share its metadata store, and lists them. */
package io.stillpoint.engine.server;
