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
 * @param files the jars in {@code deploy/} that contain the bundle
 */
public record PluginOwners(PluginState state, List<Path> files) {
  /**
   * Returns the owner that decides. A deployment that has uninstalled a plugin leaves it to a file.
   */
  public PluginOwner effective() {
    if (state.pinned().isPresent()) {
      return PluginOwner.PIN;
    } else if (!files.isEmpty() && !(state.declared() instanceof Source.Stored)) {
      return PluginOwner.FILE;
    }
    return state.declared() instanceof Source.Shipped
        ? PluginOwner.DISTRIBUTION
        : PluginOwner.DEPLOYMENT;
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
    return files.isEmpty() ? state.declared() : new Source.Deployed(files.get(0));
  }

  /** Fails if two files, or a file and the deployment, each provide a jar. */
  public void requireOneOwner() throws RejectedJarException {
    if (files.size() > 1) {
      throw new RejectedJarException(
          "%s has two owners, %s and %s. Remove one of the files."
              .formatted(state.bundle(), fileName(0), fileName(1)));
    } else if (!files.isEmpty() && state.declared() instanceof Source.Stored) {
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
      if (!(state.declared() instanceof Source.Stored declared
          && declared.sha256().equals(DurableFiles.sha256(file)))) {
        others.add(file);
      }
    }
    return new PluginOwners(state, others);
  }

  private String fileName(int index) {
    return "deploy/" + files.get(index).getFileName();
  }
}
