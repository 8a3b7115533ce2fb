package io.whorl.spring;

import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;

/**
 * Writes substitutes for the parts of a value that cannot be stored as they are:
 *
 * <ul>
 *   <li>Causes and suppressed exceptions become plain {@link RuntimeException}s with the original's class name, message
 *       and stack trace. Spring Security stores the exception of a failed login in the session, and its cause may come
 *       from any driver or library.
 *   <li>{@code Pageable.unpaged()} becomes a {@link SerializedUnpaged}, and is restored when it is read.
 *   <li>A scoped proxy becomes a {@link SerializedScopedProxy}, and is restored too.
 *   <li>A collection from one of Kotlin's builders becomes an equal one of the JDK; see {@link KotlinCollectionCopier}.
 * </ul>
 */
final class SubstitutingOutputStream extends ObjectOutputStream {
    private final Set<Throwable> causes = Collections.newSetFromMap(new IdentityHashMap<>());

    SubstitutingOutputStream(OutputStream out) throws IOException {
        super(out);
        enableReplaceObject(true);
    }

    @Override
    protected Object replaceObject(Object object) throws IOException {
        if (SerializedUnpaged.replaces(object)) {
            return SerializedUnpaged.of(object);
        }
        if (KotlinCollectionCopier.accepts(object)) {
            return KotlinCollectionCopier.copy(object);
        }
        if (!(object instanceof Throwable exception)) {
            return SerializedScopedProxy.of(object).map(Object.class::cast).orElse(object);
        }
        boolean isCause = causes.contains(exception);
        if (exception.getCause() != null) {
            causes.add(exception.getCause());
        }
        Collections.addAll(causes, exception.getSuppressed());
        return isCause ? plainCopy(exception) : exception;
    }

    /**
     * Copies one exception. The copy refers to the original's causes, which are replaced when the stream reaches them.
     */
    private static Throwable plainCopy(Throwable original) {
        Throwable copy = new RuntimeException(original.toString(), original.getCause());
        copy.setStackTrace(original.getStackTrace());
        for (Throwable suppressed : original.getSuppressed()) {
            copy.addSuppressed(suppressed);
        }
        return copy;
    }
}
