package io.stillpoint.backup.admin;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * Names a backup store that a command only reads, such as another deployment's (BKP-14). The method
 * that receives it validates it. Immutable; nothing is null.
 *
 * @param location an absolute directory, or {@code s3://BUCKET/PREFIX}
 * @param settings the keys {@code store.*} of the backup settings, in their natural order. Secrets
 *     are references
 */
public record SourceStore(String location, Map<String, String> settings) {
  public SourceStore {
    settings = Collections.unmodifiableMap(new TreeMap<>(settings));
  }
}
