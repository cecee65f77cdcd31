package io.stillpoint.examples.cities;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPInputStream;

/** Reads places from a gzipped JSON array of flat objects. */
public final class Places {
  private Places() {}

  /** Reads the bundled sample. */
  public static List<Place> sample() throws IOException {
    try (InputStream in = Places.class.getResourceAsStream("places-sample.json.gz")) {
      return read(in);
    }
  }

  public static List<Place> of(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return read(in);
    }
  }

  private static List<Place> read(InputStream in) throws IOException {
    List<Place> places = new ArrayList<>();
    try (JsonParser json = new JsonFactory().createParser(new GZIPInputStream(in))) {
      json.nextToken();
      while (json.nextToken() == JsonToken.START_OBJECT) {
        Map<String, String> fields = new HashMap<>();
        for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
          fields.put(name, json.nextTextValue());
        }
        places.add(
            new Place(
                field(fields, "name"),
                field(fields, "lat"),
                field(fields, "lng"),
                field(fields, "country"),
                field(fields, "admin1"),
                field(fields, "admin2")));
      }
    }
    return places;
  }

  private static String field(Map<String, String> fields, String name) throws IOException {
    String value = fields.get(name);
    if (value == null) {
      throw new IOException("a place has no text field '" + name + "'");
    }
    return value;
  }
}
