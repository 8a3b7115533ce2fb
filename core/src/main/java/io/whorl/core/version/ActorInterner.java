package io.whorl.core.version;

/**
 * Shares the instances of recently decoded actors. The records of a lane, or of a connection, name the same few actors
 * again and again. Not thread-safe.
 */
final class ActorInterner {
    private static final int CAPACITY = 8;

    private final Actor[] recent = new Actor[CAPACITY];

    /** The index of the entry that the next unknown actor replaces. */
    private int next;

    /** Returns an actor that equals {@link Actor#of}. */
    Actor intern(long incarnation, long generationAndRole) {
        for (Actor actor : recent) {
            if (actor != null && actor.incarnation() == incarnation && actor.generationAndRole() == generationAndRole) {
                return actor;
            }
        }
        Actor actor = Actor.of(incarnation, generationAndRole);
        recent[next] = actor;
        next = (next + 1) % CAPACITY;
        return actor;
    }
}
