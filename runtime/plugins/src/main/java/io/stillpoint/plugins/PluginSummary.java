package io.stillpoint.plugins;

import java.util.List;
import java.util.Optional;

/**
 * Describes an installed bundle or a jar. Its author chose the texts, so they may be hostile.
 *
 * @param bundle the symbolic name
 * @param schema the declared schema version, or 0
 * @param state empty for a jar
 * @param owner empty for a jar
 * @param files the jars in {@code deploy/} that contain an installed bundle
 * @param shipped whether the distribution has a version of the bundle
 * @param hasPrevious whether the deployment has a version to roll back to
 * @param notes which overrides the shipped version supersedes, and which hide it although it is
 *     newer; and how a new version fares on probation
 * @param signers the certificates whose valid signatures cover every entry, trusted or not; empty
 *     while a change prevents their verification
 */
public record PluginSummary(
    String backend,
    String bundle,
    String version,
    int schema,
    Optional<BundleState> state,
    Optional<PluginOwner> owner,
    List<String> files,
    boolean shipped,
    boolean hasPrevious,
    List<String> notes,
    Optional<List<Signer>> signers) {
  /** A certificate's distinguished name, and its SHA-256 in lowercase hexadecimal. */
  public record Signer(String subject, String sha256) {}
}
