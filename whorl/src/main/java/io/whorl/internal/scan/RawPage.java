package io.whorl.internal.scan;

import java.util.List;
import java.util.Optional;

/**
 * A page that has not been decoded.
 *
 * @param next empty on the last page
 * @param <E> an entry as the replicas return it
 */
public record RawPage<E>(List<E> entries, Optional<ScanPosition> next) {}
