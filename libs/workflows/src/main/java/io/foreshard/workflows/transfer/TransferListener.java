package io.foreshard.workflows.transfer;

/** Learns what an export or an import does. Several threads may call it. */
public interface TransferListener {

    void keyDone();

    void rowsDone(long rows);

    /** Something was left out on purpose. */
    void skipped(String subject, String why);

    void failed(String subject, String why);
}
