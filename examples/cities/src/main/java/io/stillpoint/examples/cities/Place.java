package io.stillpoint.examples.cities;

import java.util.Map;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/**
 * A place in the GeoNames gazetteer.
 *
 * @param latitude decimal degrees, as written in the file
 * @param longitude decimal degrees, as written in the file
 * @param admin1 the code of the first-level administrative division, such as a state
 * @param admin2 the code of the second-level division, such as a county
 */
public record Place(
    String name, String latitude, String longitude, String country, String admin1, String admin2) {
  /** Returns the range key. It includes the coordinates because names repeat within a country. */
  String key() {
    return String.join("#", admin1, admin2, name, latitude, longitude);
  }

  Map<String, AttributeValue> item() {
    return Map.of(
        "country", AttributeValue.fromS(country),
        "place", AttributeValue.fromS(key()),
        "name", AttributeValue.fromS(name),
        "admin1", AttributeValue.fromS(admin1),
        "admin2", AttributeValue.fromS(admin2),
        "lat", AttributeValue.fromN(latitude),
        "lng", AttributeValue.fromN(longitude));
  }
}
