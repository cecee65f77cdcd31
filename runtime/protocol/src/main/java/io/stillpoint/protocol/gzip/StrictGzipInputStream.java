package io.stillpoint.protocol.gzip;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/**
 * Reads every member of a gzip file. The JDK's stream would report a damaged header of a later
 * member as the end of the file.
 */
public final class StrictGzipInputStream extends GZIPInputStream {
  private static final int BUFFER_BYTES = 64 << 10;
  private static final int TRAILER_BYTES = 8;

  private final CountingInput input;

  /** The file offset at which the inflater's input ends. */
  private long bufferEnd;

  private boolean reading;

  public StrictGzipInputStream(InputStream compressed) throws IOException {
    super(new CountingInput(compressed), BUFFER_BYTES);
    input = (CountingInput) in;
  }

  @Override
  protected void fill() throws IOException {
    super.fill();
    bufferEnd = input.count;
  }

  @Override
  public int read(byte[] buffer, int offset, int length) throws IOException {
    if (reading) {
      // The JDK calls this method again for the next member, so many empty ones overflow the stack.
      return 0;
    }
    int count;
    reading = true;
    try {
      do {
        count = super.read(buffer, offset, length);
      } while (count == 0 && length > 0);
    } finally {
      reading = false;
    }
    if (count < 0 && hasBytesAfterLastMember()) {
      throw new ZipException("the rest of the file is not valid gzip data");
    }
    return count;
  }

  /**
   * Returns whether the file goes on after the last member that was inflated. The JDK may have
   * consumed those bytes in search of another header, so finding no unread byte proves nothing.
   */
  private boolean hasBytesAfterLastMember() throws IOException {
    boolean hasUnreadByte = input.read() >= 0;
    // The inflater has stopped where the member's compressed data ends and its trailer begins.
    long memberEnd = bufferEnd - inf.getRemaining() + TRAILER_BYTES;
    return hasUnreadByte || input.count != memberEnd;
  }

  private static final class CountingInput extends FilterInputStream {
    private long count;

    CountingInput(InputStream in) {
      super(in);
    }

    @Override
    public int read() throws IOException {
      int value = in.read();
      count += value < 0 ? 0 : 1;
      return value;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
      int read = in.read(buffer, offset, length);
      count += Math.max(0, read);
      return read;
    }

    /**
     * Makes the JDK look for a further member even if the network has not delivered it yet
     * (JDK-7036144).
     */
    @Override
    public int available() {
      return 1;
    }
  }
}
