/** The errors that the engine returns to DynamoDB clients. */
package io.stillpoint.protocol.error;
