package io.stillpoint.plugins.lifecycle;

import io.stillpoint.plugins.PluginSummary.Signer;
import io.stillpoint.plugins.jar.JarSigners;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.WeakHashMap;
import org.osgi.framework.Bundle;
import org.osgi.framework.wiring.BundleRevision;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the signers of installed bundles, which Felix reports only with a security provider. Each
 * revision is verified once. Thread safe.
 */
final class InstalledSigners {
  private static final Logger LOG = LoggerFactory.getLogger(InstalledSigners.class);

  private final PluginFolders folders;
  private final ChangeJournal journal;
  private final Map<BundleRevision, List<Signer>> known = new WeakHashMap<>();

  InstalledSigners(PluginFolders folders, ChangeJournal journal) {
    this.folders = folders;
    this.journal = journal;
  }

  /** Returns empty if a change interferes, during which Felix shows a bundle without content. */
  synchronized Optional<List<Signer>> of(Bundle bundle) {
    OptionalLong before = journal.idleAfter();
    BundleRevision revision = bundle.adapt(BundleRevision.class);
    if (before.isPresent() && !known.containsKey(revision)) {
      try {
        List<Signer> signers = verify(bundle);
        if (before.equals(journal.idleAfter())) {
          known.put(revision, signers);
        }
      } catch (IOException | RuntimeException e) {
        LOG.info("Cannot verify the signatures of {}: {}", bundle.getSymbolicName(), e.toString());
      }
    }
    return Optional.ofNullable(known.get(revision));
  }

  private List<Signer> verify(Bundle bundle) throws IOException {
    Enumeration<String> paths = bundle.getEntryPaths("META-INF");
    if (paths == null
        || Collections.list(paths).stream().noneMatch(path -> path.matches("(?i).*\\.SF"))) {
      return List.of();
    }
    // If the server dies meanwhile, the next verification overwrites this file.
    Path copy = folders.createMissing().copies().resolve("signed.jar");
    try {
      BundleContent.write(bundle, copy);
      return JarSigners.of(copy);
    } finally {
      Files.deleteIfExists(copy);
    }
  }
}
