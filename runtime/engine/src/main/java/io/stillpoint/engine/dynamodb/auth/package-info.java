/** Verifies the Signature Version 4 of requests. */
package io.stillpoint.engine.dynamodb.auth;
