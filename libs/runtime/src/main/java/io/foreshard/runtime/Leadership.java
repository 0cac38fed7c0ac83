package io.foreshard.runtime;

import java.util.OptionalLong;

/** An election, which gives a task to one of several processes. */
public interface Leadership {

    /** Leads from now on if no other process does, and returns whether this one leads. It blocks. */
    boolean campaign();

    /** Returns the number of this process's term while it leads, without asking a server. */
    OptionalLong term();

    /** Lets another process lead. It blocks, and can be repeated after a failure. */
    void resign();
}
