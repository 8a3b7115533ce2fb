package io.whorl.internal.index;

import io.whorl.core.bugs.PlantedBug;
import io.whorl.core.feature.scan.QuorumScan.ScannedKey;
import io.whorl.internal.index.IndexPageFetcher.SelectedKey;
import java.util.Arrays;
import java.util.Collection;
import java.util.Optional;

/** The planted bug {@link PlantedBug#CANDIDATE_UNCHECKED}: a candidate is a result whatever terms its value has. */
final class PlantedUncheckedMatch {
    private PlantedUncheckedMatch() {}

    static Optional<IndexMatch> of(ScannedKey read, Collection<SelectedKey> selected) {
        return selected.stream()
                .filter(next -> Arrays.equals(next.key().bytes(), read.key()))
                .findFirst()
                .filter(next -> !read.result().siblings().isEmpty())
                .map(next -> new IndexMatch(next.candidate().entry(), read.key(), read.result(), false));
    }
}
