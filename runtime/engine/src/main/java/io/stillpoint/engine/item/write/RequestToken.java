package io.stillpoint.engine.item.write;

import io.stillpoint.api.bytes.Bytes;

/**
 * A transaction's {@code ClientRequestToken}, with the SHA-256 digests that tell a retry from a
 * reuse of the token. A retry has the same options, and the same text or the same meaning.
 *
 * @param text the digest of the actions or statements as they were written. Every release must
 *     compute the same one
 * @param meaning a digest that is the same for each spelling. A release may change its encoding,
 *     because a client's retry also has the same text
 * @param options the digest of the parameters that only shape the response
 */
public record RequestToken(String id, Bytes text, Bytes meaning, Bytes options) {
  /** The digest of options that all have their defaults. */
  static final Bytes NO_OPTIONS = Bytes.EMPTY.sha256();

  /** Returns whether the digest of the text says everything about the request. */
  boolean isPlain() {
    return meaning.equals(text) && options.equals(NO_OPTIONS);
  }
}
