/** Checks that the DynamoDB endpoint and the admin listener share. */
package io.stillpoint.server.net;
