package io.whorl.internal.changes;

import io.whorl.core.feature.changes.ChangeToken;
import io.whorl.internal.feed.FollowedBucket;
import java.util.Base64;
import java.util.Objects;

/** Converts between a {@link ChangeToken} and the text that the application keeps, which is Base64. */
final class ChangeTokenText {
    /** Far above any real token, and low enough for each position to fit into a message. */
    private static final int MAX_LENGTH = 8 << 20;

    private ChangeTokenText() {}

    static String of(ChangeToken token) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(token.encode());
    }

    /** @throws IllegalArgumentException if the text is not a token of this bucket */
    static ChangeToken parse(String text, FollowedBucket<?, ?> bucket) {
        if (Objects.requireNonNull(text, "token").length() > MAX_LENGTH) {
            throw invalid("it is too long");
        }
        ChangeToken token;
        try {
            token = ChangeToken.decode(Base64.getUrlDecoder().decode(text.strip()));
        } catch (RuntimeException e) {
            IllegalArgumentException damaged = invalid("it is damaged");
            damaged.initCause(e);
            throw damaged;
        }
        if (token.cluster() != bucket.cluster()) {
            throw foreign("another cluster");
        }
        if (token.bucket() != bucket.definition().number()) {
            throw foreign("another bucket than '" + bucket.definition().name() + "', or to one that was dropped");
        }
        return token;
    }

    private static IllegalArgumentException foreign(String owner) {
        return new IllegalArgumentException("not a token of these changes: it belongs to " + owner
                + "; if the data was restored, mirrored or created again, discard the token and what was built from"
                + " the changes, and use fromBeginning()");
    }

    static IllegalArgumentException invalid(String problem) {
        return new IllegalArgumentException("not a token of these changes: " + problem
                + "; pass the text of KeyEvent.Reached whole and unchanged, to changes of the same keys");
    }
}
