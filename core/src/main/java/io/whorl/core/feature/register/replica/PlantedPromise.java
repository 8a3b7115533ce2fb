package io.whorl.core.feature.register.replica;

import io.whorl.core.bugs.PlantedBug;
import io.whorl.core.message.consensus.Term;
import io.whorl.core.store.StoredRegisters.StoredPromise;

/** The planted bug {@link PlantedBug#TERM_FORGOTTEN}: a replica forgets its promised term when it restarts. */
final class PlantedPromise {

    private PlantedPromise() {}

    static StoredPromise withoutTerm(StoredPromise promise) {
        return new StoredPromise(promise.since(), Term.NONE, promise.swept(), promise.high(), promise.complete());
    }
}
