--liquibase formatted sql

--changeset bank:1
CREATE SEQUENCE ids START 1050 INCREMENT 50;
CREATE TABLE holders (id bigint PRIMARY KEY, login text NOT NULL UNIQUE, email text NOT NULL UNIQUE, password text NOT NULL);
COMMENT ON INDEX holders_login_key IS 'unique across regions';
COMMENT ON INDEX holders_email_key IS 'unique across regions';
CREATE TABLE deposits (id bigint PRIMARY KEY, holder_id bigint NOT NULL REFERENCES holders, amount bigint NOT NULL CHECK (amount > 0));
CREATE TABLE branches (id bigserial PRIMARY KEY);
ALTER SEQUENCE branches_id_seq INCREMENT 16;

--changeset bank:2 runAlways:true
UPDATE holders SET login = login WHERE false;
