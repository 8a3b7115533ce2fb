package io.whorl.transport.tls;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/** Obtains the {@link SSLContext} from the application. Stateless, and therefore thread-safe. */
record ContextLoader(TlsSettings.SslContextSource source) implements MaterialLoader {

    /** Always returns a new instance, because the managers inside a context may change their certificates. */
    @Override
    public TlsMaterial load(Instant now) {
        return new TlsMaterial(context(), Optional.empty(), List.of());
    }

    SSLContext context() {
        SSLContext context;
        try {
            context = source.context().get();
        } catch (Exception e) {
            throw new TlsException("the supplier given to tls(…) failed: " + SecretRedactor.describe(e));
        }
        if (context == null) {
            throw new TlsException("the supplier given to tls(…) returned null; expected an SSLContext");
        }
        return context;
    }
}
