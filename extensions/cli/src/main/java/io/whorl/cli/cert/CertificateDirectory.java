package io.whorl.cli.cert;

import io.whorl.cli.cert.CertificateAuthority.IssuedCertificate;
import io.whorl.cli.command.ExitCodeHandler.CommandRejectedException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.Optional;

/** A directory with an authority's key and certificate, and one PEM file for each certificate that it has issued. */
record CertificateDirectory(Path path) {
    private static final int PEM_LINE_LENGTH = 64;

    Path authorityKey() {
        return path.resolve("authority.key");
    }

    Path authorityCertificate() {
        return path.resolve("authority.crt");
    }

    Path fileOf(String name) {
        return path.resolve(name + ".pem");
    }

    /** Returns the directory's authority, or empty if it has neither of the authority's files. */
    Optional<CertificateAuthority> readAuthority() throws IOException {
        if (!Files.exists(authorityKey()) && !Files.exists(authorityCertificate())) {
            return Optional.empty();
        }
        String keyText = Files.readString(authorityKey(), StandardCharsets.ISO_8859_1);
        try {
            byte[] key = Base64.getMimeDecoder().decode(keyText.replaceAll("-----[A-Z ]+-----", ""));
            return Optional.of(new CertificateAuthority(
                    KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(key)),
                    CertificateAuthority.parse(Files.readAllBytes(authorityCertificate()))));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw unusableAuthority();
        }
    }

    /** The cause is left out, because its message could quote a part of the key. */
    CommandRejectedException unusableAuthority() {
        return new CommandRejectedException(authorityKey() + " and " + authorityCertificate()
                + " are damaged, or are not an authority that 'whorl cert' created; restore both files, or use another"
                + " directory");
    }

    void writeAuthority(CertificateAuthority authority) throws IOException, GeneralSecurityException {
        Files.createDirectories(path);
        writePrivately(authorityKey(), pem(authority.key()), false);
        Files.writeString(authorityCertificate(), pem(authority.certificate()), StandardOpenOption.CREATE_NEW);
    }

    /** Writes the file that {@code --tls} takes: the key, its certificate, and the authority's certificate. */
    void write(String name, IssuedCertificate issued, CertificateAuthority authority, boolean replace)
            throws IOException, GeneralSecurityException {
        writePrivately(
                fileOf(name), pem(issued.key()) + pem(issued.certificate()) + pem(authority.certificate()), replace);
    }

    /** Only its owner can read a temporary file, and a running node never sees a half-written file that is renamed. */
    private void writePrivately(Path file, String text, boolean replace) throws IOException {
        Path temporary = Files.createTempFile(path, ".cert", ".unfinished");
        try {
            Files.writeString(temporary, text, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
            if (replace) {
                Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
            } else {
                Files.move(temporary, file);
            }
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    private static String pem(PrivateKey key) {
        return pem("PRIVATE KEY", key.getEncoded());
    }

    private static String pem(X509Certificate certificate) throws GeneralSecurityException {
        return pem("CERTIFICATE", certificate.getEncoded());
    }

    private static String pem(String type, byte[] content) {
        String lines = Base64.getMimeEncoder(PEM_LINE_LENGTH, new byte[] {'\n'}).encodeToString(content);
        return "-----BEGIN " + type + "-----\n" + lines + "\n-----END " + type + "-----\n";
    }
}
