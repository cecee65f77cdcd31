package io.stillpoint.migration.client;

import io.stillpoint.api.bytes.Bytes;
import java.io.IOException;
import java.net.URI;

/** Signs and sends DynamoDB requests, without reading their JSON. Thread-safe. */
public interface DynamoDbTransport {
  /**
   * Says where to send a request, and as whom.
   *
   * @param accessKey an access key ID or a reference to one; empty for the default credentials
   * @param secretKey a {@code file:} or {@code env:} reference, or empty
   */
  record Address(URI endpoint, String region, String accessKey, String secretKey) {}

  /** An HTTP status and the response body. */
  record Reply(int status, Bytes body) {
    /** Stands for a response that was abandoned because of its size. */
    public static final Reply TOO_LARGE = new Reply(413, Bytes.EMPTY);
  }

  /**
   * Sends a request once. Blocks, for at most ten seconds without receiving data.
   *
   * @param target the value of the X-Amz-Target header
   * @param maxBytes a longer response is not read to its end, and yields {@link Reply#TOO_LARGE}
   * @throws IOException if there are no credentials, or no intact response arrives
   */
  Reply send(Address address, String target, Bytes body, int maxBytes) throws IOException;
}
