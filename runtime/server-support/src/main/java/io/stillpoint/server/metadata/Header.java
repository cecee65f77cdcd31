package io.stillpoint.server.metadata;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.InternalException;
import io.stillpoint.support.schema.FormatRange;
import java.util.Optional;
import java.util.UUID;

/**
 * The document of the metadata table. Changing it raises the table's revision, so the backend
 * rejects every read and batch that was planned with an earlier header.
 *
 * @param epoch the number of the recovery epoch; 0 until the store's creation is complete
 * @param incarnation the random ID of that epoch
 * @param prefix begins the keys of the current contents; a transfer loads others under a new one
 * @param revisionFloor every revision that a row gets from now on is higher
 */
record Header(long epoch, String incarnation, long prefix, long revisionFloor) {
  private static final int FORMAT = 3;

  /** Returns the header of contents that are not in use yet. */
  static Header unused(long revisionFloor) {
    // A UUID's fixed bits keep the prefix from being that of the roster.
    return new Header(0, "", UUID.randomUUID().getLeastSignificantBits(), revisionFloor);
  }

  boolean isInUse() {
    return epoch > 0;
  }

  Header inEpoch(long number) {
    return new Header(number, UUID.randomUUID().toString(), prefix, revisionFloor);
  }

  Bytes encode() {
    Encoder out = new Encoder().number(FORMAT);
    return out.number(epoch).text(incarnation).number(prefix).number(revisionFloor).finish();
  }

  static Header decode(Bytes document) {
    Decoder in = new Decoder(document);
    Optional<String> refusal =
        FormatRange.only(FORMAT).refusal("The database's metadata store", in.number());
    if (refusal.isPresent()) {
      throw new InternalException(refusal.get());
    }
    return new Header(in.number(), in.text(), in.number(), in.number());
  }
}
