package io.stillpoint.simulator.world;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.admin.LocalJars;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.Map;

/** Stands for the jars in a server's data folder. */
public final class MemoryJars implements LocalJars {
  private final Map<String, Bytes> byDigest = new HashMap<>();

  /** Keeps a jar, and returns its digest. */
  public String put(Bytes jar) {
    String digest = jar.sha256().hex();
    byDigest.put(digest, jar);
    return digest;
  }

  @Override
  public boolean has(String sha256) {
    return byDigest.containsKey(sha256);
  }

  @Override
  public InputStream open(String sha256) {
    return new ByteArrayInputStream(byDigest.get(sha256).array());
  }

  @Override
  public String add(Content content) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    content.writeTo(out);
    return put(Bytes.wrap(out.toByteArray()));
  }
}
