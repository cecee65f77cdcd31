package io.stillpoint.engine.deployment.masterkey;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Finding;
import io.stillpoint.engine.admin.Finding.Remedy;
import io.stillpoint.engine.admin.FindingSource;
import io.stillpoint.engine.deployment.SensitiveRecord;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Lets an operator examine and sign the stored records that the master key has not signed. */
@Component
public final class SignatureFindings implements FindingSource {
  /** 128 bits, so that nobody can prepare two records with one code. */
  private static final int CODE_LENGTH = 32;

  private final RecordSignatures signatures;

  @Activate
  public SignatureFindings(@Reference RecordSignatures signatures) {
    this.signatures = signatures;
  }

  @Override
  public Finding.Area area() {
    return Finding.Area.KEYS;
  }

  @Override
  public List<Finding> findings() {
    return signatures.unconfirmed().stream().map(this::findingOf).toList();
  }

  /**
   * The remedy's name has the digest, so that even {@code --yes} signs only what the operator has
   * read.
   */
  private Finding findingOf(SensitiveRecord record) {
    return new Finding(
        "signature/" + record.key(),
        "This server's master key has not signed this record. Someone with access to the database may have written it:\n"
            + record.content(),
        List.of(
            new Remedy(
                "sign-" + record.digest().substring(0, CODE_LENGTH),
                "Signs exactly this content, so that the servers act on it. A forged record can make them send data or secrets to an intruder. Choose it only if you recognize every endpoint, reference, path and operator in it.",
                Remedy.Kind.CHOICE,
                () -> sign(record))));
  }

  private void sign(SensitiveRecord record) {
    if (!signatures.unconfirmed().contains(record)) {
      throw new AdminException("The record " + record.key() + " has changed. Run recover again.");
    }
    signatures.confirm(List.of(record));
  }
}
