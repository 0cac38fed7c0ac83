CREATE TABLE tenants (id bigint PRIMARY KEY, secret text NOT NULL);
ALTER TABLE tenants ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
CREATE POLICY own ON tenants USING (id = nullif(current_setting('app.tenant', true), '')::bigint);

CREATE SEQUENCE tickets_seq;
CREATE TABLE tickets (id bigint PRIMARY KEY, tenant_id bigint NOT NULL REFERENCES tenants, closed_by text, reminders integer NOT NULL DEFAULT 0);
CREATE INDEX ON tickets (tenant_id);
CREATE TABLE attachments (id bigserial PRIMARY KEY, tenant_id bigint NOT NULL REFERENCES tenants);

CREATE TABLE shedlock (name varchar(64) PRIMARY KEY, lock_until timestamp NOT NULL, locked_at timestamp NOT NULL, locked_by varchar(255) NOT NULL);
