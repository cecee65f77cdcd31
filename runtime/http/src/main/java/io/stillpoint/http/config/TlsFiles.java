package io.stillpoint.http.config;

import java.nio.file.Path;

/** The PEM files of the endpoint's certificate chain and private key. */
public record TlsFiles(Path certificate, Path key) {}
