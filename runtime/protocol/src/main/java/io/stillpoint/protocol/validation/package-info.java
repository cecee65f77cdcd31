/**
 * Validates requests in DynamoDB's order: JSON types first, then member constraints. Key values are
 * validated later, against the table's key schema.
 *
 * <p>DynamoDB has two validation layers, which word the same {@link
 * io.stillpoint.protocol.validation.Fault} differently. {@link
 * io.stillpoint.protocol.validation.NewerLayer} says which one answers a request.
 *
 * <p>The messages are DynamoDB's. They come from the API Reference and from DynamoDB responses
 * recorded by dynalite 4.0.0 and dynamodb-conformance.
 */
package io.stillpoint.protocol.validation;
