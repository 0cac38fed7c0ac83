"""Foreshard's middleware for Django. docs/guides/existing-applications.md explains it and its setting FORESHARD."""

from __future__ import annotations

import asyncio
import contextlib
import contextvars
import copy
import functools
import io
import json
import logging
import re
import tempfile
import time
import weakref
from typing import Any, Callable, Iterable, Iterator
from urllib.parse import quote, unquote

from asgiref.sync import sync_to_async
from django.apps import apps
from django.conf import settings
from django.core.exceptions import ImproperlyConfigured, PermissionDenied, SuspiciousOperation
from django.core.handlers.asgi import ASGIHandler
from django.db import DEFAULT_DB_ALIAS, Error, close_old_connections, connection, connections, transaction
from django.db.backends.signals import connection_created
from django.db.models import Model
from django.db.models.signals import pre_save
from django.http import HttpRequest, HttpResponse
from django.http.multipartparser import MultiPartParser, MultiPartParserError
from django.utils.module_loading import import_string

MAX_VALUE = 256
MAX_BODY_BYTES = 1 << 32
BLOCK_BYTES = 1 << 16
DEFAULT_HOLD_SECONDS = 300
HOME_CHECK_SECONDS = 1
REFUSALS = ("FS001", "FS002", "40001")
IMPOSSIBLE_CUSTOMER = "22P02"
NOT_ALLOWED = "42501"
FAILED_TRANSACTION = 3
NOT_INSTALLED = ("3F000", "42883")
NAME = r"(\w+\.[\w.]+|role\b|schema\b|search_path\b)"
SETS_NAME = re.compile(r"(?:^|;|\*/)\s*set\s+(?:session\s+)?\"?" + NAME + r"|set_config\s*\(\s*'" + NAME + r"'(?=[^;]{0,1000}?,\s*false\s*\))", re.IGNORECASE)
NAMES_IN_DATABASE = r"""
    SELECT DISTINCT lower(coalesce(found[1], found[2])) FROM (
        SELECT CASE WHEN prosrc = '' THEN pg_get_functiondef(oid) ELSE prosrc END FROM pg_catalog.pg_proc
        WHERE oid >= 16384 AND pronamespace::regnamespace::text NOT IN ('foreshard', 'foreshard_tables')
        UNION ALL SELECT concat(qual, with_check) FROM pg_catalog.pg_policies
        UNION ALL SELECT definition FROM pg_catalog.pg_views WHERE schemaname NOT IN ('pg_catalog', 'information_schema')
    ) code (body), regexp_matches(body, '(?:current_setting|set_config)\s*\(\s*''(\w+\.[\w.]+)''|\mset\s+(?:session\s+)?"?(\w+\.[\w.]+)', 'gi') found
    WHERE lower(coalesce(found[1], found[2])) NOT IN (SELECT lower(name) FROM pg_catalog.pg_settings WHERE context <> 'user')"""
VALUES = "(SELECT json_object_agg(name, current_setting(name, true))::text FROM unnest(%s::text[]) name)"
SET_AT_CONNECT = ("search_path", "role")  # The role comes last, since it may lack the right to set the others.
SET_IN_TRANSACTION = (
    'with the option "atomic", a request has changed a setting of its session, so code could run with the value of the previous request. '
    "If the setting names the tenant, use SET LOCAL in the request, or set it in a middleware before Foreshard's."
)

logger = logging.getLogger("foreshard")
new_customer: contextvars.ContextVar[str | None] = contextvars.ContextVar("foreshard_new_customer", default=None)
deferred_signals: contextvars.ContextVar[list[Callable[[], object]]] = contextvars.ContextVar("foreshard_deferred_signals")
asgi_holds: contextvars.ContextVar[list[Hold]] = contextvars.ContextVar("foreshard_asgi_holds")


class Middleware:
    """Names the customer to the proxy in a request's first pass, and holds the customer during the second."""

    def __init__(self, get_response: Callable[[HttpRequest], HttpResponse]) -> None:
        self.get_response = get_response
        self.options: dict[str, Any] = settings.FORESHARD
        self.model = apps.get_model(self.options.get("model", settings.AUTH_USER_MODEL))
        function = self.options.get("customer", lambda request: None)
        self.find_customer: Callable[[HttpRequest], object] = import_string(function) if isinstance(function, str) else function
        self.leftovers = Leftovers(self.options.get("session_settings", [])) if self.options.get("atomic") else None
        pre_save.connect(give_drawn_id, sender=self.model)
        wrap_asgi_handler()
        wrap_connection_created()

    def __call__(self, request: HttpRequest) -> HttpResponse:
        signs_up = request.method == "POST" and re.search(self.options.get("sign_up", "(?!)"), request.path)
        if "Foreshard-Found" in request.headers:
            customer = unquote(request.headers.get("Foreshard-Customer", ""))
            return self.serve(request, customer, drawn_id=customer if signs_up else "")

        customer = self.customer_of(request)
        question = self.look_up(request)
        named = request.headers.get("Foreshard-Named")
        if named == "false" and (signs_up or customer or question):
            if signs_up:
                question.update({"Customer": self.draw_id(), "Sign-Up": "true"})
            elif customer:
                question["Customer"] = customer
            return answer(request, 421, question)
        if named == "true" and (signs_up or question):
            return answer(request, 503)  # The sidecar has not answered, and an unknown home is no unknown value.
        return self.serve(request, customer, drawn_id="")

    def customer_of(self, request: HttpRequest) -> str:
        customer = self.find_customer(request)
        if customer in (None, "") and hasattr(request, "session"):
            # A read of the request's own session would add "Vary: Cookie" to every answer.
            customer = copy.copy(request.session).get(self.options.get("session_key", "_auth_user_id"))
        return "" if customer is None else str(customer)

    def serve(self, request: HttpRequest, customer: str, drawn_id: str) -> HttpResponse:
        if not customer or "\0" in customer:
            with watching_settings(self.leftovers.set_without_customer) if self.leftovers else contextlib.nullcontext():
                return self.get_response(request)
        group = self.options["group"]
        try:
            hold = Hold(group, customer, self.options.get("hold_seconds", DEFAULT_HOLD_SECONDS), self.leftovers)
        except Error as error:
            if sql_state(error) in REFUSALS:
                return answer(request, 421)
            if sql_state(error) == IMPOSSIBLE_CUSTOMER:
                return self.get_response(request)
            if sql_state(error) in NOT_INSTALLED:
                raise ImproperlyConfigured(f"The fence is missing or older than this middleware: run foreshard tables install {group}") from error
            raise
        return self.serve_held(request, hold, drawn_id)

    def serve_held(self, request: HttpRequest, hold: Hold, drawn_id: str) -> HttpResponse:
        token = new_customer.set(drawn_id)
        try:
            response = self.serve_atomically(request, self.leftovers) if self.leftovers else self.get_response(request)
        except BaseException:
            hold.release()
            raise
        finally:
            new_customer.reset(token)
        hold.release_after(request, response)
        return response

    def serve_atomically(self, request: HttpRequest, leftovers: Leftovers) -> HttpResponse:
        names: set[str] = set()
        has_committed = False
        try:
            with watching_settings(names), transaction.atomic():
                response = self.get_response(request)
                if response.status_code >= 500:
                    transaction.set_rollback(True)
                    return response
                if connection.needs_rollback or connection.connection.info.transaction_status == FAILED_TRANSACTION:
                    select("1")  # The view has swallowed an error of the database. This fails, where a commit would roll back in silence.
            has_committed = True
            leftovers.note_end()
            return response
        finally:
            if names:
                warn_once(SET_IN_TRANSACTION)
            if not has_committed:
                leftovers.remove(names)

    def look_up(self, request: HttpRequest) -> dict[str, str]:
        for rule in self.options.get("look_ups", []):
            path = re.search(rule.get("path", ""), request.path)
            if not path:
                continue
            if "header" in rule:
                value = request.headers.get(rule["header"], "").rpartition(" ")[2]
            else:
                value = field(request, rule["field"]) if "field" in rule else path[1]
            if isinstance(value, str) and 0 < len(value.strip()) <= MAX_VALUE:
                return {"Look-Up": rule["column"], "Value": value.strip()}
        return {}

    def draw_id(self) -> str:
        meta = self.model._meta
        if meta.pk.has_default():
            return str(meta.pk.get_default())
        # The application's receivers of connection_created run first, since they may set the search path or the role that its sequence needs.
        with connection.cursor() as cursor:
            cursor.execute("SELECT nextval(pg_get_serial_sequence(%s, %s))", [connection.ops.quote_name(meta.db_table), meta.pk.column])
            return str(cursor.fetchone()[0])


class Hold:
    """Keeps a customer from moving. It needs no transaction and no connection meanwhile, so both stay the application's."""

    def __init__(self, group: str, customer: str, seconds: int, leftovers: Leftovers | None = None) -> None:
        self.group = group
        self.customer = customer
        if leftovers:
            # The transaction would run the receivers of connection_created next, and what they set is not a request's.
            with connection.cursor() as cursor:
                cursor.execute("SELECT foreshard_tables.hold(%s, %s, %s), " + VALUES, [group, customer, seconds, watched_names()])
                self.id, values = cursor.fetchone()
            leftovers.note_begin(values)
        else:
            self.id = select("foreshard_tables.hold(%s, %s, %s)", group, customer, seconds)
        asgi_holds.get([]).append(self)

    def release_after(self, request: HttpRequest, response: HttpResponse) -> None:
        """A streamed body and the callbacks of a response belong to the request. An event stream has no end to wait for."""
        is_wsgi = "wsgi.input" in request.META
        if response.streaming and response.get("Content-Type", "").startswith("text/event-stream"):
            self.release()
            if is_wsgi and not getattr(response, "is_async", False):
                response.streaming_content = self.while_at_home(response.streaming_content)
        elif getattr(response.close, "__func__", None) is not HttpResponse.close:
            response.close = in_order(response.close, self.release, close_old_connections)
        elif is_wsgi:
            # Django calls this even if an outer middleware replaces the response, and before it closes the connection.
            request.close = in_order(request.close, self.release)
        elif response.streaming or response._resource_closers:
            response._resource_closers.append(self.release)
        else:
            self.release()

    def while_at_home(self, events: Iterable[bytes]) -> Iterator[bytes]:
        """Ends an event stream whose customer has left, so that the client connects again and reaches the new home."""
        checked = time.monotonic()
        for event in events:
            yield event
            if time.monotonic() - checked >= HOME_CHECK_SECONDS:
                if not select("foreshard_tables.is_home(%s, %s::text)", self.group, self.customer):
                    return
                checked = time.monotonic()

    def release(self) -> None:
        """The request's work is done, so a failure is only logged. The hold then expires."""
        hold_id, self.id = self.id, None
        if hold_id is None:
            return
        try:
            select("foreshard_tables.release_hold(%s)", hold_id)
        except Error as error:
            logger.warning("Foreshard could not release a hold: %s", error)


class Leftovers:
    """Keeps a rollback from bringing back what an earlier request has set for the session, such as its tenant.

    A function or the driver's own connection can set it unseen, so the values are compared. They are read by statements that are sent anyway.
    """

    def __init__(self, declared: str | Iterable[str]) -> None:
        # The application has named these, or a request has changed them and the next one has found its values.
        self.lasting = frozenset(name.lower() for name in ([declared] if isinstance(declared, str) else declared))
        self.set_without_customer: set[str] = set()  # Such requests send no statement of ours, so only their text shows what they leave.
        self.at_begin: weakref.WeakKeyDictionary[object, dict[str, object]] = weakref.WeakKeyDictionary()
        self.changed: weakref.WeakKeyDictionary[object, dict[str, object]] = weakref.WeakKeyDictionary()

    def note_begin(self, text: str) -> None:
        values = self.at_begin[connection.connection] = json.loads(text)
        found = {name for name, value in self.changed.pop(connection.connection, {}).items() if values[name] == value}
        if found:
            self.lasting |= found
            warn_once(SET_IN_TRANSACTION)

    def note_end(self) -> None:
        """Only after the commit do the values lack what SET LOCAL has set. The request has succeeded, so a failure is only logged."""
        try:
            values = json.loads(select(VALUES, watched_names()))
        except Error as error:
            logger.warning("Foreshard could not read the settings of a connection: %s", error)
            return
        before = self.at_begin.pop(connection.connection, {})
        if not connection.in_atomic_block:  # A test's transaction keeps local values too.
            self.changed[connection.connection] = {name: value for name, value in values.items() if value and value != before.get(name, value)}

    def remove(self, set_by_request: set[str]) -> None:
        """Gives the settings the values of a new connection. Making the request's own again could keep a right that the rollback has to end."""
        # A request may change the role only for a while, and the rollback then rightly restores that of an outer middleware.
        names = self.lasting | {name for name in set_by_request if name not in SET_AT_CONNECT or name in self.set_without_customer}
        try:
            if names.intersection(SET_AT_CONNECT) and not connection.in_atomic_block:
                reconnect_without(names)
            else:
                for name in names.difference(SET_AT_CONNECT):
                    select("set_config(%s, NULL, false)", name)
        except Error:
            discard_connection()


@functools.lru_cache(maxsize=None)
def watched_names() -> list[str]:
    """Reads the names once per process, past Django's count of queries. An extension may hide some of its settings from the application's role."""
    connection.ensure_connection()
    names = []
    with connection.wrap_database_errors, connection.connection.cursor() as cursor:
        cursor.execute(NAMES_IN_DATABASE)
        for (name,) in cursor.fetchall():
            if is_readable(cursor, name):
                names.append(name)
    return [*names, *SET_AT_CONNECT]


def is_readable(cursor: Any, name: str) -> bool:
    begin, end = ("BEGIN", "ROLLBACK") if connection.get_autocommit() else ("SAVEPOINT foreshard", "ROLLBACK TO foreshard")
    cursor.execute(begin)
    try:
        with connection.wrap_database_errors:
            cursor.execute("SELECT current_setting(%s, true)", [name])
        return True
    except Error as error:
        if sql_state(error) != NOT_ALLOWED:
            raise
        return False
    finally:
        cursor.execute(end)


def reconnect_without(names: frozenset[str]) -> None:
    """The default of a role or a search path may allow more than what the application sets when it connects."""
    values = json.loads(select(VALUES, watched_names()))
    database = connections[DEFAULT_DB_ALIAS]
    if getattr(database, "pool", None):
        # The pool's next session may have another tenant's values, so this one is set up again instead.
        initial = {"role": database.settings_dict["OPTIONS"].get("assume_role")}
        for name in names:
            select("set_config(%s, %s, false)", name, initial.get(name))
        connection_created.send(sender=type(database), connection=database)
    else:
        discard_connection()
    with connection.cursor() as cursor:
        for name, value in values.items():
            if value and name not in names:
                cursor.execute("SELECT set_config(%s, %s, false)", [name, value])


def discard_connection() -> None:
    if connection.connection is not None:
        connection.connection.close()  # A pool would keep the session otherwise.
    connection.close()


@functools.lru_cache(maxsize=None)
def warn_once(text: str) -> None:
    """Warns once per process, because Django creates the middleware again for each client of a test."""
    logger.warning("Foreshard: %s", text)


@contextlib.contextmanager
def watching_settings(names: set[str]) -> Iterator[None]:
    """Collects the settings that statements make for the session: the role, the search path, and names such as app.tenant."""

    def watch(execute: Callable[..., object], sql: object, parameters: Any, many: bool, context: dict[str, Any]) -> object:
        text = statement_text(context["cursor"], sql, None if many else parameters)
        for one, other in SETS_NAME.findall(text):
            name = (one or other).lower()
            names.add("search_path" if name == "schema" else name)
        return execute(sql, parameters, many, context)

    # Django's own context manager would remove a wrapper that the application has added meanwhile.
    connection.execute_wrappers.insert(0, watch)
    try:
        yield
    finally:
        with contextlib.suppress(ValueError):
            connection.execute_wrappers.remove(watch)


def statement_text(cursor: Any, sql: object, parameters: Any) -> str:
    """Has the driver write a statement out if it is composed, or if a parameter may name a setting."""
    if isinstance(sql, str) and not (parameters and "set_config" in sql.lower()):
        return sql
    try:
        text = connection.ops.compose_sql(sql, parameters) if hasattr(connection.ops, "compose_sql") else cursor.mogrify(sql, parameters)
    except Exception:
        return str(sql)  # Its execution will report what is wrong with it.
    return text.decode(errors="replace") if isinstance(text, bytes) else str(text)


@functools.lru_cache(maxsize=None)
def wrap_connection_created() -> None:
    send = connection_created.send

    def send_or_defer(sender: object, **named: object) -> object:
        deferred = deferred_signals.get(None)
        # A connection that outlives its request cannot get its tenant from a receiver.
        if deferred is None or connection.settings_dict["CONN_MAX_AGE"] != 0:
            return send(sender, **named)
        deferred.append(lambda: send(sender, **named))
        return []

    connection_created.send = send_or_defer


@contextlib.contextmanager
def deferring_connection_created() -> Iterator[None]:
    """Delays the signal until the application uses the connection, where it comes without Foreshard. A receiver may set a tenant that is not known yet."""
    deferred: list[Callable[[], object]] = []
    token = deferred_signals.set(deferred)
    try:
        yield
    finally:
        deferred_signals.reset(token)
        if deferred:
            before_next_use(deferred[-1])


def before_next_use(step: Callable[[], object]) -> None:
    """Takes the step before the application uses the open connection, unless it is closed first."""
    database = connections[DEFAULT_DB_ALIAS]
    opened = database.connection

    def remove_hooks() -> None:
        del database.ensure_connection, database.close_if_unusable_or_obsolete

    def ensure_connection() -> None:
        if deferred_signals.get(None) is None:
            remove_hooks()
            if database.connection is opened:
                step()
        type(database).ensure_connection(database)

    database.ensure_connection = ensure_connection
    # The connection ends with its request, and Django's check before that would count as a use.
    database.close_if_unusable_or_obsolete = in_order(remove_hooks, database.close)


@functools.lru_cache(maxsize=None)
def wrap_asgi_handler() -> None:
    """Ends a request's holds with its handler. If the server cancels that or a stream fails, Django closes no response and sends no signal."""
    name = "handle" if hasattr(ASGIHandler, "handle") else "__call__"  # Django 3 has only the latter.
    handle = getattr(ASGIHandler, name)

    @functools.wraps(handle)
    async def handle_and_release(self: ASGIHandler, scope: object, receive: object, send: object) -> None:
        holds: list[Hold] = []
        context = contextvars.copy_context()  # A cancelled call leaves its own executor in the present context.
        token = asgi_holds.set(holds)
        try:
            await handle(self, scope, receive, send)
        finally:
            asgi_holds.reset(token)
            # This runs in the request's thread, and so after a view that is still working there.
            await asyncio.shield(context.run(asyncio.create_task, sync_to_async(release_remaining)(holds)))

    setattr(ASGIHandler, name, handle_and_release)


def release_remaining(holds: list[Hold]) -> None:
    for hold in holds:
        if hold.id is not None:
            hold.release()
            close_old_connections()


def in_order(*steps: Callable[[], object]) -> Callable[[], None]:
    """Returns a function that takes all steps, even if one fails."""

    def run() -> None:
        with contextlib.ExitStack() as stack:
            for step in reversed(steps):
                stack.callback(step)

    return run


def select(expression: str, *parameters: object) -> Any:
    with deferring_connection_created(), connection.cursor() as cursor:
        cursor.execute("SELECT " + expression, parameters)
        return cursor.fetchone()[0]


def sql_state(error: Exception) -> object:
    return getattr(getattr(error.__cause__, "diag", None), "sqlstate", None)


def give_drawn_id(sender: type[Model], instance: Model, **_: object) -> None:
    """Gives a new customer the id under which it has signed up. Any other, such as an invited user, may exist in another region already."""
    customer = new_customer.get()
    if customer is None or not instance._state.adding:
        return
    if not customer or sender._base_manager.filter(pk=customer).exists():
        raise PermissionDenied("Foreshard: a customer's request cannot create another customer")
    instance.pk = sender._meta.pk.to_python(customer)


def field(request: HttpRequest, name: str) -> object:
    """Returns a field of a JSON body, a form or the query. What a malformed or oversized body means is for the view to decide."""
    with contextlib.suppress(SuspiciousOperation, MultiPartParserError):
        if request.content_type == "multipart/form-data":
            return multipart_field(request, name) or request.GET.get(name)
        with contextlib.suppress(ValueError, LookupError, TypeError, RecursionError):
            return json.loads(request.body)[name]
        return copy.copy(request).POST.get(name, request.GET.get(name))
    return request.GET.get(name)


def multipart_field(request: HttpRequest, name: str) -> object:
    """Parses a copy of the body, so that the view can still read the raw body or choose its own upload handlers."""
    if request._read_started:
        return request.POST.get(name)
    if int(request.META.get("CONTENT_LENGTH") or 0) > MAX_BODY_BYTES:
        return None
    body = tempfile.SpooledTemporaryFile(settings.FILE_UPLOAD_MAX_MEMORY_SIZE, dir=settings.FILE_UPLOAD_TEMP_DIR)
    for block in blocks(request._stream):
        body.write(block)
    body.seek(0)
    request._stream = body
    request.close = in_order(request.close, body.close)
    try:
        return MultiPartParser(request.META, body, [], request.encoding).parse()[0].get(name)
    finally:
        body.seek(0)


def blocks(stream: io.BufferedIOBase) -> Iterator[bytes]:
    size = 0
    while size < MAX_BODY_BYTES and (block := stream.read(BLOCK_BYTES)):
        size += len(block)
        yield block


def discard_body(request: HttpRequest) -> None:
    """A server resets a connection with an unread body, and the proxy then loses the answer. Django itself takes a chunked body for empty."""
    stream = request.META["wsgi.input"] if request.META.get("wsgi.input_terminated") else request
    with contextlib.suppress(OSError):  # The proxy has hung up, and needs no answer.
        for _ in blocks(stream):
            pass


def answer(request: HttpRequest, status: int, question: dict[str, str] | None = None) -> HttpResponse:
    discard_body(request)
    response = HttpResponse(status=status)
    response._has_been_logged = status == 421  # It is for the proxy, and Django would log it as a client's mistake.
    for name, value in (question or {}).items():
        response["Foreshard-" + name] = quote(value, safe="", errors="replace")
    return response
