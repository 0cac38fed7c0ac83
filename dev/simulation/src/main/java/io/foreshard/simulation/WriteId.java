package io.foreshard.simulation;

/** Names one write of a client for the checks. No store ever sees it. */
record WriteId(String client, long number) {}
