package io.whorl.internal.changes;

/** Decides whether a {@link KeyEventStream} may call the application. Called on the feed's thread, which it may block. */
interface DeliveryGate {
    /** The gate of a plain subscription, which admits every call. */
    DeliveryGate OPEN = new DeliveryGate() {
        @Override
        public boolean enter(byte[] key) {
            return true;
        }

        @Override
        public void exit() {}

        @Override
        public boolean passesTokens() {
            return true;
        }
    };

    /**
     * Returns true if a call may begin. Otherwise its event counts as not handled.
     *
     * @param key the encoded key that the call concerns; null if it concerns many
     */
    boolean enter(byte[] key);

    /** Called when an admitted call has returned or thrown. */
    void exit();

    /** Returns true if the application receives {@code Reached} events. */
    boolean passesTokens();
}
