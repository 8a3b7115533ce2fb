package io.whorl.cli.cert;

import io.whorl.cli.command.ExitCodeHandler.CommandRejectedException;
import io.whorl.cli.command.PrintingCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SignatureException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Issues certificates for nodes and clients. */
@Command(
        name = "cert",
        description = "Issues a certificate for each name, as the file NAME.pem for --tls. The first use creates a"
                + " certificate authority in the directory.",
        footer = {
            "",
            "Examples:",
            "  whorl cert certs n1.nodes.shop n2.nodes.shop n3.nodes.shop",
            "  whorl cert certs ops.shop --client",
            "  whorl cert certs n1.nodes.shop --renew"
        })
public final class CertCommand extends PrintingCommand {
    /** The limit of a certificate's common name. */
    private static final int MAX_NAME_LENGTH = 64;

    private static final Pattern DNS_NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9-]*(\\.[A-Za-z0-9][A-Za-z0-9-]*)*");

    @Parameters(index = "0", paramLabel = "DIRECTORY", description = "The directory of the authority and the files.")
    private Path path;

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "NAME",
            description = "The name in a certificate. It need not be a host's name.")
    private List<String> names;

    @Option(names = "--client", description = "Issue certificates for clients, which nodes cannot use.")
    private boolean client;

    @Option(names = "--days", paramLabel = "N", description = "How long the certificates are valid. Default: 365.")
    private int days = 365;

    @Option(names = "--renew", description = "Replace existing files with certificates of the same authority.")
    private boolean renew;

    /** The JSON output for one certificate. Public because it is serialized by reflection. */
    public record CertificateFile(String name, Path file, Instant validUntil) {}

    @Override
    protected boolean isMutating() {
        return false;
    }

    @Override
    public Integer call() throws GeneralSecurityException {
        CertificateDirectory directory = new CertificateDirectory(path);
        validate(directory);
        try {
            Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
            CertificateAuthority authority = openAuthority(directory, now);
            Instant end = endOfValidity(authority, now);
            for (String name : names.stream().distinct().toList()) {
                directory.write(name, authority.issue(name, client, now, end), authority, renew);
                Path file = directory.fileOf(name);
                print(
                        file + ": for a " + (client ? "client" : "node") + ", valid until " + date(end),
                        new CertificateFile(name, file, end));
            }
            return 0;
        } catch (SignatureException e) {
            throw directory.unusableAuthority();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot issue certificates in " + path + ": " + e, e);
        }
    }

    private void validate(CertificateDirectory directory) {
        long maxDays = CertificateAuthority.VALIDITY.toDays();
        if (days < 1 || days > maxDays) {
            throw new IllegalArgumentException("--days must be from 1 to " + maxDays + ", but was " + days);
        }
        for (String name : names) {
            if (name.length() > MAX_NAME_LENGTH || !DNS_NAME.matcher(name).matches()) {
                throw new IllegalArgumentException("the name was '" + name + "'; expected at most " + MAX_NAME_LENGTH
                        + " ASCII letters, digits, hyphens and dots, such as n1.nodes.shop");
            }
            if (!renew && Files.exists(directory.fileOf(name))) {
                throw new CommandRejectedException(directory.fileOf(name) + " exists; add --renew to replace it");
            }
        }
    }

    private CertificateAuthority openAuthority(CertificateDirectory directory, Instant now)
            throws IOException, GeneralSecurityException {
        Optional<CertificateAuthority> existing = directory.readAuthority();
        if (existing.isPresent()) {
            return existing.get();
        }
        if (renew) {
            // The other nodes would reject a certificate from a second authority.
            throw new CommandRejectedException("--renew needs the authority that issued the certificates, but "
                    + directory.authorityKey() + " does not exist");
        }
        CertificateAuthority created = CertificateAuthority.create(now);
        directory.writeAuthority(created);
        remark("created an authority; keep " + directory.authorityKey() + " secret, and do not copy it to the nodes");
        return created;
    }

    private Instant endOfValidity(CertificateAuthority authority, Instant now) {
        Instant end = now.plus(Duration.ofDays(days));
        Instant authorityEnd = authority.certificate().getNotAfter().toInstant();
        if (end.isAfter(authorityEnd)) {
            throw new CommandRejectedException("the authority in " + path + " is valid only until " + date(authorityEnd)
                    + "; give fewer --days, or create an authority in another directory");
        }
        return end;
    }

    private static LocalDate date(Instant instant) {
        return LocalDate.ofInstant(instant, ZoneOffset.UTC);
    }
}
