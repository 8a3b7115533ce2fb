package io.whorl.transport.tls;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * How connections are encrypted, and who may be at their other end.
 *
 * @param source where keys and certificates come from
 * @param members which names a member's certificate bears, {@code *} standing for any text without dots and slashes; empty: whoever an
 *     authority has signed is a member
 * @param acceptingPlain whether connections without TLS are accepted too, and made where the other side does not refuse them
 * @param clients who may connect beside members; empty: nobody
 */
public record TlsSettings(Source source, List<String> members, boolean acceptingPlain, Optional<Guests> clients) {

    /** Without clients other than members. */
    public TlsSettings(Source source, List<String> members, boolean acceptingPlain) {
        this(source, members, acceptingPlain, Optional.empty());
    }

    /** These, with others that may connect, but as clients only. */
    public TlsSettings admitting(Guests others) {
        return new TlsSettings(source, members, acceptingPlain, Optional.of(others));
    }

    /** Whether a certificate with these names is a member's. */
    public Predicate<List<String>> memberNames() {
        return peerNames()::areOfMember;
    }

    PeerNames peerNames() {
        return new PeerNames(members, clients.map(guests -> guests::names));
    }

    /** Who may connect beside members, as it is written somewhere. Callable on any thread. */
    public interface Guests {
        /** Whether a certificate with these names may. */
        boolean names(List<String> names);

        /**
         * Reloads the list; blocks.
         *
         * @param nodeNames the names in this node's own certificate; a list that names one of them is not accepted
         * @return true if the list has changed
         */
        boolean reload(List<String> nodeNames);
    }

    /** Where keys and certificates come from. */
    public sealed interface Source {}

    /**
     * PEM files, which are read again when they change.
     *
     * @param certificates this node's certificate, and those between it and an authority
     * @param key its private key; may be the same file
     * @param authorities whose signature makes a certificate valid; empty: those in the first file
     */
    public record Files(Path certificates, Path key, Optional<Path> authorities) implements Source {
        /** Checks that nothing is missing. */
        public Files {
            Objects.requireNonNull(certificates, "certificates");
            Objects.requireNonNull(key, "key");
            Objects.requireNonNull(authorities, "authorities");
        }

        @Override
        public String toString() {
            return Secrets.redact(certificates)
                    + (key.equals(certificates) ? "" : ", " + Secrets.redact(key))
                    + authorities.map(file -> ", " + Secrets.redact(file)).orElse("");
        }
    }

    /**
     * A context of the application's own.
     *
     * @param context asked for each connection
     */
    public record Given(Supplier<SSLContext> context) implements Source {
        /** Checks that nothing is missing. */
        public Given {
            Objects.requireNonNull(context, "context");
        }

        @Override
        public String toString() {
            return "the application's SSLContext";
        }
    }

    /**
     * Key and trust managers of the application, which are loaded again periodically.
     *
     * @param name what messages call this source
     * @param loader returns the current managers; may block
     */
    public record Managed(String name, Callable<Managers> loader) implements Source {
        /** Checks that nothing is missing. */
        public Managed {
            Objects.requireNonNull(name, "name");
            Objects.requireNonNull(loader, "loader");
        }

        @Override
        public String toString() {
            return Secrets.redact(name);
        }
    }

    /**
     * Initialized factories.
     *
     * @param keys has the private key and its certificates
     * @param trust has the authorities
     */
    public record Managers(KeyManagerFactory keys, TrustManagerFactory trust) {}

    /** Checks that nothing is missing, and copies the list. */
    public TlsSettings {
        Objects.requireNonNull(source, "source");
        members = List.copyOf(members);
        Objects.requireNonNull(clients, "clients");
    }
}
