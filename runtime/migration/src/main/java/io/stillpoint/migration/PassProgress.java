package io.stillpoint.migration;

import java.time.Instant;

/** How far a pass over all items of the source has come. */
sealed interface PassProgress permits ScanProgress, ExportProgress {
  Instant started();

  /** Returns the number of items that the copy has received in this pass. */
  long items();
}
