package io.stillpoint.backup.files;

import com.amazon.ion.IonBufferConfiguration;
import com.amazon.ion.IonException;
import com.amazon.ion.IonReader;
import com.amazon.ion.system.IonReaderBuilder;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.protocol.json.JsonFields;
import io.stillpoint.protocol.model.ImportTable;
import io.stillpoint.protocol.model.StoredItem;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Parses Ion's text or binary encoding. Each top-level value counts as a line, as it is one in an
 * export.
 */
final class IonParser implements ItemParser {
  private static final int GZIP_FIRST_BYTE = 0x1f;

  private final CountingStream input;
  private final IonReader reader;
  private long line;

  IonParser(InputStream in) throws IOException {
    BufferedInputStream buffered = new BufferedInputStream(in);
    buffered.mark(1);
    if (buffered.read() == GZIP_FIRST_BYTE) {
      // The library would inflate it behind the limit on an item's length.
      throw new IllegalArgumentException("the file is compressed, but not declared as GZIP");
    }
    buffered.reset();
    input = new CountingStream(buffered);
    IonBufferConfiguration limits =
        IonBufferConfiguration.Builder.standard()
            .withMaximumBufferSize(MAX_LINE_BYTES)
            .onOversizedValue(IonParser::rejectLongValue)
            .onOversizedSymbolTable(IonParser::rejectLongValue)
            .build();
    reader = IonReaderBuilder.standard().withBufferConfiguration(limits).build(input);
  }

  private static void rejectLongValue() {
    throw new IonException("the item is too long");
  }

  @Override
  public @Nullable Supplier<StoredItem> next() {
    line++;
    input.limitItemTo(MAX_LINE_BYTES);
    try {
      return reader.next() == null ? null : readItem();
    } catch (IonException | StackOverflowError e) {
      // The library skips nested values by recursion, and its messages can quote item data.
      // FileItems looks for a failure of the store in the cause.
      throw new IllegalArgumentException("not valid Ion, or too long", e.getCause());
    }
  }

  private Supplier<StoredItem> readItem() {
    try {
      Bytes json = IonItems.toJson(reader);
      return () -> StoredItem.of(ImportTable.item(JsonFields.parseItem(json).object()));
    } catch (IllegalArgumentException invalid) {
      while (reader.getDepth() > 0) {
        reader.stepOut();
      }
      return () -> {
        throw invalid;
      };
    }
  }

  @Override
  public long line() {
    return line;
  }
}
