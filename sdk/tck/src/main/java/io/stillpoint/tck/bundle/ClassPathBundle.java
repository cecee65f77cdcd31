package io.stillpoint.tck.bundle;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.Collections;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import org.osgi.framework.Constants;

/**
 * A bundle on the test class path.
 *
 * @param location the URL from which Felix installs its jar or folder
 * @param headers those of its manifest
 */
record ClassPathBundle(String location, Attributes headers) {
  static ClassPathBundle find(String symbolicName) throws IOException {
    for (URL manifest :
        Collections.list(
            ClassPathBundle.class.getClassLoader().getResources(JarFile.MANIFEST_NAME))) {
      try (InputStream in = manifest.openStream()) {
        Attributes headers = new Manifest(in).getMainAttributes();
        if (symbolicName.equals(headers.getValue(Constants.BUNDLE_SYMBOLICNAME))) {
          String location =
              manifest.getProtocol().equals("file")
                  ? "reference:" + manifest.toString().replace(JarFile.MANIFEST_NAME, "")
                  : manifest.getPath().replace("!/" + JarFile.MANIFEST_NAME, "");
          return new ClassPathBundle(location, headers);
        }
      }
    }
    throw new IOException("The bundle " + symbolicName + " is not on the test class path");
  }
}
