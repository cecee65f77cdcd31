package io.stillpoint.plugins.jar;

import io.stillpoint.plugins.PluginOwner;
import io.stillpoint.support.config.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides who owns a plugin. The launcher and the running server both ask here, so a restart loads
 * what ran before it.
 *
 * @param declared the state's declared version, or the shipped one if that has superseded it
 * @param files the jars in {@code deploy/} that contain the bundle, and are not superseded
 * @param notices what {@link Overrides} has found
 */
public record PluginOwners(
    PluginState state, Source declared, List<Path> files, List<Notice> notices) {
  /** Tells the operator of an override that is older than the shipped bundle. */
  public record Notice(String text, boolean needsAction) {}

  /** Returns owners that want exactly the state's version, for a return to what has just run. */
  public static PluginOwners exactly(PluginState state) {
    return new PluginOwners(state, state.declared(), List.of(), List.of());
  }

  /** Returns the texts of the notices. */
  public List<String> notes() {
    return notices.stream().map(Notice::text).toList();
  }

  /**
   * Returns the owner that decides. A deployment that has uninstalled a plugin leaves it to a file.
   */
  public PluginOwner effective() {
    if (state.pinned().isPresent()) {
      return PluginOwner.PIN;
    } else if (!files.isEmpty() && !(declared instanceof Source.Stored)) {
      return PluginOwner.FILE;
    }
    return declared instanceof Source.Shipped ? PluginOwner.DISTRIBUTION : PluginOwner.DEPLOYMENT;
  }

  /**
   * Returns the version to run.
   *
   * @throws RejectedJarException if the plugin has two owners and no pin
   */
  public Source source() throws RejectedJarException {
    if (state.pinned().isPresent()) {
      return state.pinned().get();
    }
    requireOneOwner();
    return files.isEmpty() ? declared : new Source.Deployed(files.get(0));
  }

  /** Fails if two files, or a file and the deployment, each provide a jar. */
  public void requireOneOwner() throws RejectedJarException {
    if (files.size() > 1) {
      throw new RejectedJarException(
          "%s has two owners, %s and %s. Remove one of the files."
              .formatted(state.bundle(), fileName(0), fileName(1)));
    } else if (!files.isEmpty() && declared instanceof Source.Stored) {
      throw new RejectedJarException(
          "%s has two owners, the deployment and %s. Remove the file, and use backend:update to change the version."
              .formatted(state.bundle(), fileName(0)));
    }
  }

  /** Fails if a file keeps the deployment from changing the plugin. */
  public void requireNoFile() throws RejectedJarException {
    requireOneOwner();
    if (!files.isEmpty()) {
      throw new RejectedJarException(
          "The file %s owns %s. Replace or remove that file."
              .formatted(fileName(0), state.bundle()));
    }
  }

  /**
   * Disregards files that equal the declared jar. A new server needs such a file to reach a home
   * instance whose backend is not shipped.
   */
  public PluginOwners withoutCopiesOfDeclared() throws IOException {
    List<Path> others = new ArrayList<>();
    for (Path file : files) {
      if (!(declared instanceof Source.Stored stored
          && stored.sha256().equals(DurableFiles.sha256(file)))) {
        others.add(file);
      }
    }
    return new PluginOwners(state, declared, others, notices);
  }

  private String fileName(int index) {
    return "deploy/" + files.get(index).getFileName();
  }
}
