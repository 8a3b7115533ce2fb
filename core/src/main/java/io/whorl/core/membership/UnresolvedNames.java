package io.whorl.core.membership;

import io.whorl.core.ring.Address;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;

/** The contact points whose host names did not resolve at the last attempt, for the error of a start. Thread-safe. */
public final class UnresolvedNames {
    private final Set<Address> names = new ConcurrentSkipListSet<>();

    /** Records the result of a lookup. */
    public void onResolved(Address name, List<Address> addresses) {
        if (addresses.isEmpty()) {
            names.add(name);
        } else {
            names.remove(name);
        }
    }

    /** Returns the message, followed by a sentence about the names if there are any. */
    public String appendTo(String message) {
        return names.isEmpty()
                ? message
                : message + ". These host names do not resolve, so check their spelling and the DNS: " + names;
    }
}
