package io.foreshard.stack.sites;

import java.util.Map;

/** One copy of an application. The environment has its port, the variables of libpq, and either {@code PLAIN} or {@code SIDECAR}. */
record Site(int port, String database, Map<String, String> environment) {}
