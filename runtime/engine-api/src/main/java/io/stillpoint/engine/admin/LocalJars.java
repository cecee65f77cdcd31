package io.stillpoint.engine.admin;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * The jars that one server keeps, by their SHA-256 in lowercase hexadecimal. The server deletes
 * none of {@link Deployment#neededJars}. Methods block. Thread-safe.
 */
@ConsumerType
public interface LocalJars {
  /** The size of the largest jar that the metadata store takes. */
  int MAX_SHARED_BYTES = 256 << 20;

  /** The bytes of a jar. */
  @FunctionalInterface
  interface Content {
    void writeTo(OutputStream out) throws IOException;
  }

  /** Returns whether the server has an undamaged copy of a jar. */
  boolean has(String sha256) throws IOException;

  /** Opens a jar that the server has. The caller closes the stream. */
  InputStream open(String sha256) throws IOException;

  /** Keeps a jar durably, in place of any damaged copy, and returns its digest. */
  String add(Content content) throws IOException;
}
