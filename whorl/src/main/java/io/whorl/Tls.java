package io.whorl;

import io.whorl.transport.tls.Secrets;
import io.whorl.transport.tls.TlsSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * How the nodes of a cluster encrypt their connections and know each other: TLS 1.3, by which each side shows a certificate. Immutable.
 *
 * <p>Files are PEM. They are read when the node starts, which fails if something is wrong with them, and again within ten seconds of a change.
 * A node uses only a certificate that its own authorities and {@link #members} accept. After a renewal, connections are replaced without
 * failing a request. A connection is cut only if its peer's authority or name is no longer accepted.
 */
public final class Tls {
    private final TlsSettings settings;

    private Tls(TlsSettings settings) {
        this.settings = settings;
    }

    /**
     * One file for everything, the simplest way: a private key, its certificate, and the certificate of the authority that has signed it. All nodes
     * may use the same one; a certificate that has signed itself is its own authority.
     */
    public static Tls pem(Path file) {
        Objects.requireNonNull(file, "file");
        return of(new TlsSettings.Files(file, file, Optional.empty()));
    }

    /**
     * A certificate and its private key in files of their own. Without {@link #authorities} the first file also has the certificate of the
     * authority.
     *
     * @param certificates this node's certificate, and those between it and the authority
     * @param key its private key, without a password
     */
    public static Tls pem(Path certificates, Path key) {
        Objects.requireNonNull(certificates, "certificates");
        Objects.requireNonNull(key, "key");
        return of(new TlsSettings.Files(certificates, key, Optional.empty()));
    }

    /**
     * Keys and certificates that the application looks after, from a key store for instance.
     *
     * @param context asked for each connection, on any thread, and must not block. It has to know the private key, and trust the other nodes'
     *     authority. A node checks it at the start and every ten seconds, and goes back to the last good context if the check fails
     */
    public static Tls context(Supplier<SSLContext> context) {
        Objects.requireNonNull(context, "context");
        return of(new TlsSettings.Given(context));
    }

    /**
     * Keys and certificates from the application's key and trust managers, watched like files. Unlike {@link #context}, this lets the node
     * check new certificates before it uses them, and cut the connections of peers whose authority has been removed.
     *
     * @param name what messages call this source, such as {@code key store shop.p12}
     * @param loader returns the current managers. It is called at the start and then every ten seconds on a background thread, and should
     *     return within a second. If it throws, the start fails; later the previous managers stay in use
     */
    public static Tls managers(String name, Callable<Managers> loader) {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(loader, "loader");
        return of(new TlsSettings.Managed(name, () -> {
            Managers managers = Objects.requireNonNull(loader.call(), "the loader returned null");
            return new TlsSettings.Managers(managers.keys(), managers.trust());
        }));
    }

    /**
     * The result of a loader for {@link #managers}.
     *
     * @param keys an initialized factory with the private key and its certificates
     * @param trust an initialized factory with the authorities
     */
    public record Managers(KeyManagerFactory keys, TrustManagerFactory trust) {
        /** Checks that nothing is missing. */
        public Managers {
            Objects.requireNonNull(keys, "keys");
            Objects.requireNonNull(trust, "trust");
        }
    }

    private static Tls of(TlsSettings.Source source) {
        return new Tls(new TlsSettings(source, List.of(), false));
    }

    /**
     * This, with the authorities whose signature makes a certificate valid.
     *
     * @throws IllegalStateException if the certificates come from an {@code SSLContext} or from managers, which have their own authorities
     */
    public Tls authorities(Path file) {
        Objects.requireNonNull(file, "file");
        if (!(settings.source() instanceof TlsSettings.Files files)) {
            throw new IllegalStateException(
                    "authorities(…) goes with pem(…); an SSLContext or a trust manager knows its authorities itself");
        }
        TlsSettings.Source source = new TlsSettings.Files(files.certificates(), files.key(), Optional.of(file));
        return new Tls(new TlsSettings(source, settings.members(), settings.acceptingPlain()));
    }

    /**
     * This, with the names by which a certificate is a member's: one of its DNS names and URIs has to fit, or its common name if it has
     * neither. Without this, whoever an authority has signed is a member. Say it if the authority signs others too.
     *
     * @param names such as {@code *.nodes.shop.internal} or {@code spiffe://shop/node/*}; {@code *} stands for any text without dots and slashes
     * @throws IllegalArgumentException if there is none, or one is empty or looks like a private key
     */
    public Tls members(String... names) {
        List<String> all = List.of(names);
        if (all.isEmpty() || all.stream().anyMatch(String::isBlank) || Secrets.looksLikeKey(all)) {
            throw new IllegalArgumentException(
                    "members was " + Secrets.redact(all) + "; expected names such as *.nodes.shop.internal");
        }
        return new Tls(new TlsSettings(settings.source(), all, settings.acceptingPlain()));
    }

    /**
     * This, for the time in which a running cluster changes to TLS: also accepts connections without it, and makes them where the other side does
     * not refuse. Restart all nodes one after the other with it, then once more without it.
     */
    public Tls acceptingPlain() {
        return new Tls(new TlsSettings(settings.source(), settings.members(), true));
    }

    boolean namesMembers() {
        return !settings.members().isEmpty();
    }

    TlsSettings settings() {
        return settings;
    }
}
