package io.whorl.transport.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * What the files held when they were read, ready for use.
 *
 * @param context for new connections
 * @param trust whom they let in
 * @param expiry when this node's certificate, or one between it and the authority, expires
 */
record Material(SSLContext context, Trust trust, Instant expiry) {

    /** The content of each file. */
    static Map<Path, String> read(TlsSettings.Files files) {
        Map<Path, String> content = new LinkedHashMap<>();
        Stream.concat(Stream.of(files.certificates(), files.key()), files.authorities().stream())
                .distinct()
                .forEach(file -> content.put(file, text(file)));
        return content;
    }

    private static String text(Path file) {
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException e) {
            throw new TlsException(file + " does not exist; expected a PEM file for tls(…)", e);
        } catch (IOException e) {
            throw new TlsException(
                    file + " cannot be read (" + e.getMessage() + "); expected a PEM file that this process may read",
                    e);
        }
    }

    /**
     * Makes use of it.
     *
     * @throws TlsException if something is wrong with it
     */
    static Material of(TlsSettings.Files files, PeerNames members, Map<Path, String> content, Instant now) {
        Map<Path, List<PemBlock>> blocks = new LinkedHashMap<>();
        content.forEach((file, text) -> blocks.put(file, PemBlock.parse(file, text)));
        List<PemBlock> keys =
                blocks.get(files.key()).stream().filter(PrivateKeys::isKey).toList();
        if (keys.size() != 1) {
            throw new TlsException(
                    files.key() + " has " + keys.size() + " private keys; expected one, between lines such as"
                            + " -----BEGIN PRIVATE KEY----- and -----END PRIVATE KEY-----");
        }
        List<Identity.Placed> certificates = certificates(blocks, files.certificates());
        PrivateKey key = PrivateKeys.read(keys.get(0), blocks.get(files.key()));
        Identity identity = Identity.of(keys.get(0), key, certificates, now);
        Path source = files.authorities().orElse(files.certificates());
        List<X509Certificate> authorities = files.authorities().isPresent()
                ? certificates(blocks, source).stream()
                        .map(Identity.Placed::certificate)
                        .toList()
                : authorities(identity, certificates);
        if (authorities.isEmpty()) {
            throw new TlsException(
                    source + " has no certificate of the authority that has signed this node's: add it to"
                            + " the file, or name its own file by authorities(…)");
        }
        try {
            Trust trust = new Trust(authorities, members, source.toString());
            return new Material(context(identity, trust), trust, identity.expiry());
        } catch (GeneralSecurityException e) {
            throw new TlsException(source + " cannot be used: " + e.getMessage(), e);
        }
    }

    private static List<Identity.Placed> certificates(Map<Path, List<PemBlock>> blocks, Path file) {
        List<Identity.Placed> certificates = Identity.certificates(blocks.get(file));
        if (certificates.isEmpty()) {
            throw new TlsException(
                    file + " has no certificate; expected one between lines -----BEGIN CERTIFICATE----- and"
                            + " -----END CERTIFICATE-----");
        }
        return certificates;
    }

    /** All that stand beside the node's own; that one too if it has signed itself. */
    private static List<X509Certificate> authorities(Identity identity, List<Identity.Placed> certificates) {
        X509Certificate own = identity.chain().get(0);
        List<X509Certificate> authorities = new ArrayList<>();
        for (Identity.Placed each : certificates) {
            if (!each.certificate().equals(own) || Identity.isSelfSigned(own)) {
                authorities.add(each.certificate());
            }
        }
        return authorities;
    }

    private static SSLContext context(Identity identity, Trust trust) throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLSv1.3");
        context.init(Stores.keyManagers(identity), new TrustManager[] {trust}, null);
        return context;
    }
}
