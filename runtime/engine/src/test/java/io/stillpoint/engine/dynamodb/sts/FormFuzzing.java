package io.stillpoint.engine.dynamodb.sts;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.admin.RoleDefinition;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.xml.sax.SAXException;

/** Gives the fuzzer the parser of STS's forms, and the writer of its XML. */
public final class FormFuzzing {
  private static final DocumentBuilderFactory XML = DocumentBuilderFactory.newDefaultInstance();

  private FormFuzzing() {}

  /** Requires a call or an error, and that any text makes a well-formed response. */
  public static void parse(Bytes form) {
    String text = new String(form.array(), StandardCharsets.UTF_8);
    try {
      if (StsCall.parse(form) instanceof StsCall.ForSession call) {
        SessionRequest request = call.session();
        String withoutPath = request.roleArn().replaceFirst(":role/.*/", ":role/");
        assertEquals(withoutPath, RoleDefinition.arnOf(request.account(), request.roleName()));
      }
    } catch (StsException refusal) {
      requireWellFormed(Xml.error(refusal, text).body());
    }
  }

  private static void requireWellFormed(Bytes xml) {
    try {
      XML.newDocumentBuilder().parse(new ByteArrayInputStream(xml.array()));
    } catch (IOException | ParserConfigurationException | SAXException e) {
      throw new AssertionError(xml.utf8(), e);
    }
  }
}
