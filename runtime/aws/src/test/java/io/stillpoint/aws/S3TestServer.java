package io.stillpoint.aws;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs S3Proxy as a child process on a loopback port. It verifies request signatures. */
public final class S3TestServer implements AutoCloseable {
  public static final String BUCKET = "stillpoint";
  public static final String ACCESS_KEY = "tester";

  /** Relative to the folder of the module under test. */
  private static final String JAR = "../../runtime/aws/target/s3proxy.jar";

  private final Path secret;
  private final Process process;
  private final URI endpoint;

  /** Starts a server with one empty bucket. */
  public S3TestServer(Path folder) throws IOException, InterruptedException {
    Files.createDirectories(folder.resolve("buckets/" + BUCKET));
    secret = Files.writeString(folder.resolve("secret"), UUID.randomUUID().toString());
    Path settings =
        Files.write(
            folder.resolve("s3proxy.conf"),
            List.of(
                "s3proxy.endpoint=http://127.0.0.1:0",
                "s3proxy.authorization=aws-v4",
                "s3proxy.identity=" + ACCESS_KEY,
                "s3proxy.credential=" + Files.readString(secret),
                "jclouds.provider=filesystem-nio2",
                "jclouds.filesystem.basedir=" + folder.resolve("buckets")));
    Path log = folder.resolve("s3proxy.log");
    process =
        new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx256m",
                "-jar",
                JAR,
                "--properties",
                settings.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    Matcher address = Pattern.compile("\\{(127\\.0\\.0\\.1:[1-9]\\d*)}").matcher("");
    Instant deadline = Instant.now().plusSeconds(90);
    while (!address.reset(Files.readString(log)).find()) {
      if (process.waitFor(50, TimeUnit.MILLISECONDS) || Instant.now().isAfter(deadline)) {
        close();
        throw new AssertionError("S3Proxy did not start: " + Files.readString(log));
      }
    }
    endpoint = URI.create("http://" + address.group(1));
  }

  public URI endpoint() {
    return endpoint;
  }

  public String secretReference() {
    return "file:" + secret;
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
