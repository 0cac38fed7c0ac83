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
import threading
import time
import traceback
import unicodedata
import uuid
from concurrent.futures import ThreadPoolExecutor
from typing import Any, Awaitable, Callable, Iterable, Iterator
from urllib.parse import quote, unquote

from asgiref.sync import sync_to_async
from django.apps import AppConfig, apps
from django.conf import settings
from django.core.exceptions import ImproperlyConfigured, PermissionDenied, RequestAborted, SuspiciousOperation
from django.core.handlers.asgi import ASGIHandler
from django.core.signals import request_finished, request_started
from django.db import DEFAULT_DB_ALIAS, Error, close_old_connections, connection, connections, transaction
from django.db.backends.signals import connection_created
from django.db.backends.utils import CursorWrapper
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
RETRY_SECONDS = (0.025, 0.05, 0.1, 0.2, 0.4, 0.8, 1.6, 3.2)
ELSEWHERE = "FS001"
MOVING = ("FS002", "40001")
IMPOSSIBLE_CUSTOMER = "22P02"
NOT_INSTALLED = ("3F000", "42883")
OPTIONS = ("group", "model", "session_key", "customer", "sign_up", "look_ups", "hold_seconds")
CATALOG_SECONDS = 60
NAME = r'''(?:"[^"]*"|[\w.])+'''
LITERAL_OR_COMMENT = re.compile(r"'[^']*'|--.*|/\*[\s\S]*?\*/")
BEFORE_FROM = re.compile(r"\A[\s\S]*?(?=\b(?:from|using)\b|\Z)")
# Any name after a comma counts from the first FROM on, so a column can be taken for a table.
TABLE = re.compile(rf"(?:\b(?:from|join|update|into|using)\s|(?:^|[(;])\s*(?:table|copy)\s|,)[\s(]*(?:only\s+)?(?=({NAME}))")
# It consumes every name, since a search that began inside quotes would take quadratic time.
CALL = re.compile(rf"({NAME})(\s*\()?")
# Migrations, start-up checks and Django's own commands are meant for one database.
DJANGO_TOOL = re.compile(r"django\.(db\.migrations|core\.checks|.*\.management\.commands)\.")
# Each has the position and the name of the argument that says what is used, and the statement that it stands for.
OTHER_METHODS: dict[str, tuple[int, str, str | None]] = {
    "callproc": (0, "procname", "{}("), "copy_to": (1, "table", "TABLE {}"), "copy_from": (1, "table", "TABLE {}"),
    "copy": (0, "statement", None), "copy_expert": (0, "sql", None), "stream": (0, "query", None),
}
# A test database from a dump of the schema has the fence too, but its table of groups is empty.
HAS_GROUP = "SELECT pg_relation_size(to_regclass('foreshard_tables.table_group')) > 0, to_regproc('foreshard_tables.guarded_names') IS NOT NULL"

Send = Callable[[dict[str, object]], Awaitable[None]]

logger = logging.getLogger("foreshard")
new_customer: contextvars.ContextVar[str | None] = contextvars.ContextVar("foreshard_new_customer", default=None)
deferred_signals: contextvars.ContextVar[list[Callable[[], object]]] = contextvars.ContextVar("foreshard_deferred_signals")
asgi_holds: contextvars.ContextVar[list[Hold]] = contextvars.ContextVar("foreshard_asgi_holds")
scopes: contextvars.ContextVar[tuple[Scope, ...]] = contextvars.ContextVar("foreshard_scopes", default=())
request_scope: contextvars.ContextVar[Scope] = contextvars.ContextVar("foreshard_request_scope")
catalogs: dict[tuple[str, str], tuple[float, set[str]]] = {}


class CustomerAway(Exception):
    """The customer is in another partition or is moving, so this database may lack its rows."""

    home: str | None = None


class NoCustomer(Exception):
    """A statement would miss the rows of customers in other partitions, and succeed."""


class Scope:
    """Lets a request or a job use the group's tables, and so the threads that it starts. It ends for all of them at once."""

    def __init__(self) -> None:
        self.is_open = True
        scopes.set((*(scope for scope in scopes.get() if scope.is_open), self))

    def close(self) -> None:
        self.is_open = False


class App(AppConfig):
    """Refuses work without a customer. A worker loads no middleware, but it loads the installed apps."""

    name = "foreshard"
    path = __file__  # Django would otherwise search this file's folder for templates and commands.

    def __init__(self, *arguments: object) -> None:
        super().__init__(*arguments)
        # Other apps connect their receivers later, and those of request_finished are not held.
        request_started.connect(open_request_scope)
        request_finished.connect(close_request_scope)
        connection_created.connect(watch_statements)
        pass_scopes_to_threads()
        wrap_asgi_handler()


@contextlib.contextmanager
def local_customers() -> Iterator[None]:
    """Declares that the block is meant for whichever customers are in this region's database."""
    with contextlib.closing(Scope()):
        yield


@contextlib.contextmanager
def hold(customer: str | int | uuid.UUID) -> Iterator[None]:
    """Keeps the customer of a job or a thread from moving during the block, or raises CustomerAway."""
    if not isinstance(customer, (str, int, uuid.UUID)) or customer == "":
        raise ValueError(f"Foreshard needs the id of a customer, not {customer!r}")
    held = Hold(checked_options(), str(customer))
    held.take_patiently()
    try:
        yield
    finally:
        held.release()
        held.confirm()


class Middleware:
    """Names the customer to the proxy in a request's first pass, and holds the customer during the second."""

    def __init__(self, get_response: Callable[[HttpRequest], HttpResponse]) -> None:
        self.get_response = get_response
        self.options = checked_options()
        if not apps.is_installed(App.name):
            raise ImproperlyConfigured('Add "foreshard.App" to INSTALLED_APPS, so that a job without its customer fails instead of finding no rows.')
        self.model = apps.get_model(self.options.get("model", settings.AUTH_USER_MODEL))
        function = self.options.get("customer", lambda request: None)
        self.find_customer: Callable[[HttpRequest], object] = import_string(function) if isinstance(function, str) else function
        pre_save.connect(give_drawn_id, sender=self.model)
        wrap_connection_created()

    def __call__(self, request: HttpRequest) -> HttpResponse:
        signs_up = request.method == "POST" and re.search(self.options.get("sign_up", "(?!)"), request.path)
        if "Foreshard-Found" in request.headers:
            customer = unquote(request.headers.get("Foreshard-Customer", ""))
            return self.serve(request, customer, drawn_id=customer if signs_up else "")

        customer = self.customer_of(request)
        question = self.look_up(request, bool(signs_up))
        named = request.headers.get("Foreshard-Named")
        if named == "false" and (signs_up or customer or question):
            if signs_up:
                question.update({"Customer": [self.draw_id()], "Sign-Up": ["true"]})
            elif customer:
                question["Customer"] = [customer]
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
            return self.get_response(request)
        held = Hold(self.options, customer)
        try:
            held.take()
        except CustomerAway:
            return answer(request, 421)
        except Error as error:
            if sql_state(error) != IMPOSSIBLE_CUSTOMER:
                raise
            return self.get_response(request)
        asgi_holds.get([]).append(held)
        return self.serve_held(request, held, drawn_id)

    def serve_held(self, request: HttpRequest, held: Hold, drawn_id: str) -> HttpResponse:
        token = new_customer.set(drawn_id)
        try:
            response = self.get_response(request)
        except BaseException:
            held.release()
            raise
        finally:
            new_customer.reset(token)
        held.release_after(request, response)
        return response

    def look_up(self, request: HttpRequest, signs_up: bool) -> dict[str, list[str]]:
        """A registration asks for all its values, since any of them may be taken."""
        question: dict[str, list[str]] = {}
        for rule in self.options.get("look_ups", []):
            path = re.search(rule.get("path", ""), request.path)
            if not path:
                continue
            if "header" in rule:
                value = request.headers.get(rule["header"], "").rpartition(" ")[2]
            else:
                value = field(request, rule["field"]) if "field" in rule else path[1]
            if isinstance(value, str) and 0 < len(value.strip()) <= MAX_VALUE:
                # Django's forms for users normalize a name, so a full-width letter finds the user with the ordinary one.
                normalized = unicodedata.normalize("NFKC", value.strip())[:MAX_VALUE] if "field" in rule else value.strip()
                for spelling in dict.fromkeys((value.strip(), normalized)):
                    question.setdefault("Look-Up", []).append(rule["column"])
                    question.setdefault("Value", []).append(spelling)
                if not signs_up:
                    break
        return question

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

    def __init__(self, options: dict[str, Any], customer: str) -> None:
        self.group = options["group"]
        self.seconds = int(options.get("hold_seconds", DEFAULT_HOLD_SECONDS))
        self.customer = customer
        self.id: object = None
        self.expires = 0.0
        self.scope: Scope | None = None
        self.events: HttpResponse | None = None
        self.next_check = 0.0

    def take(self) -> None:
        self.expires = time.monotonic() + self.seconds
        try:
            self.id = select("foreshard_tables.hold(%s, %s, %s)", self.group, self.customer, self.seconds)
        except Error as error:
            if sql_state(error) == ELSEWHERE:
                raise self.away("is not at home here", diagnosis(error).message_detail) from error
            if sql_state(error) in MOVING:
                raise self.away("is moving") from error
            if sql_state(error) in NOT_INSTALLED:
                raise ImproperlyConfigured(f"The fence is missing or older than this middleware: run foreshard tables install {self.group}") from error
            raise
        self.scope = Scope()

    def take_patiently(self) -> None:
        """No proxy repeats a job or a thread, so it waits here to see whether the move happens. A refusal must not end the caller's transaction."""
        for pause in (*RETRY_SECONDS, None):
            try:
                with transaction.atomic() if connection.in_atomic_block else contextlib.nullcontext():
                    return self.take()
            except CustomerAway as away:
                if pause is None or sql_state(away.__cause__) not in MOVING:
                    raise
                time.sleep(pause)

    def confirm(self) -> None:
        """A move can overtake work that outlasts its hold, and that work then finds no rows."""
        if time.monotonic() >= self.expires and not self.is_at_home():
            raise self.away(f"has begun to move during work that took longer than hold_seconds ({self.seconds})")

    def is_at_home(self) -> bool:
        return bool(select("foreshard_tables.is_home(%s, %s::text)", self.group, self.customer))

    def away(self, reason: str, home: str | None = None) -> CustomerAway:
        error = CustomerAway(f"customer {self.customer} of {self.group} {reason}" + (f"; try the partition {home}" if home else ""))
        error.home = home or None
        return error

    def release_after(self, request: HttpRequest, response: HttpResponse) -> None:
        """A streamed body and the callbacks of a response belong to the request. An event stream has no end to wait for."""
        is_wsgi = "wsgi.input" in request.META
        if response.streaming and response.get("Content-Type", "").startswith("text/event-stream"):
            self.release()
            self.next_check = time.monotonic() + HOME_CHECK_SECONDS
            if not is_wsgi:
                self.events = response
            elif not getattr(response, "is_async", False):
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
        for event in events:
            if time.monotonic() >= self.next_check and self.has_left():
                return
            yield event

    def has_left(self) -> bool:
        """A stream that has closed its connection must not get one for the rest of its life."""
        was_closed = connection.connection is None
        is_at_home = self.is_at_home()
        if was_closed:
            connection.close()
        self.next_check = time.monotonic() + HOME_CHECK_SECONDS
        return not is_at_home

    def release(self) -> None:
        """The work is done, so a failure is only logged. The hold then expires."""
        if self.scope:
            self.scope.close()
        hold_id, self.id = self.id, None
        if hold_id is None:
            return
        try:
            select("foreshard_tables.release_hold(%s)", hold_id)
        except Error as error:
            logger.warning("Foreshard could not release a hold: %s", error)


def checked_options() -> dict[str, Any]:
    """A misspelled option would let requests run without their customer."""
    options: dict[str, Any] = settings.FORESHARD
    if options.get("atomic"):
        raise ImproperlyConfigured('FORESHARD has no option "atomic". For one transaction per request, set ATOMIC_REQUESTS in DATABASES.')
    for name, value in options.items():
        if value and name not in OPTIONS:
            raise ImproperlyConfigured(f'FORESHARD has no option "{name}". Its options are {", ".join(OPTIONS)}.')
    if options.get("model", settings.AUTH_USER_MODEL).lower() != settings.AUTH_USER_MODEL.lower() and "session_key" not in options:
        raise ImproperlyConfigured('FORESHARD needs "session_key", since a user\'s id is not that of its "model". Name the entry of the session, or None.')
    return options


def open_request_scope(**named: object) -> None:
    """Under ASGI, the handler's wrapper does this, because a receiver may run in a copy of the request's context."""
    if "scope" not in named:
        close_request_scope()
        request_scope.set(Scope())


def close_request_scope(**_: object) -> None:
    if scope := request_scope.get(None):
        scope.close()


@functools.lru_cache(maxsize=None)
def pass_scopes_to_threads() -> None:
    start, submit = threading.Thread.start, ThreadPoolExecutor.submit

    def start_in_scopes(self: threading.Thread) -> None:
        setattr(self, "run", in_present_scopes(self.run))
        start(self)

    def submit_in_scopes(self: ThreadPoolExecutor, work: Callable[..., object], /, *arguments: object, **named: object) -> object:
        return submit(self, in_present_scopes(functools.partial(work, *arguments, **named)))

    setattr(threading.Thread, "start", start_in_scopes)
    setattr(ThreadPoolExecutor, "submit", submit_in_scopes)


def in_present_scopes(work: Callable[[], object]) -> Callable[[], object]:
    present = scopes.get()

    def run() -> object:
        scopes.set(present)
        return work()

    return run


def watch_statements(connection: Any, **_: object) -> None:
    """Django's own execute_wrapper() removes the last entry, so this one goes first."""
    if connection.vendor == "postgresql" and refuse_without_scope not in connection.execute_wrappers:
        connection.execute_wrappers.insert(0, refuse_without_scope)
        with connection.connection.cursor() as cursor:
            watch_other_methods(cursor, type(connection.make_debug_cursor(cursor)))


def refuse_without_scope(execute: Callable[..., object], sql: Any, parameters: object, many: bool, context: dict[str, Any]) -> object:
    require_scope(sql, context["connection"])
    return execute(sql, parameters, many, context)


def watch_other_methods(driver_cursor: object, debug_wrapper: type) -> None:
    """These methods of a cursor pass the execute wrappers by. Libraries choose among them by which ones exist, so none may be added."""
    for name in OTHER_METHODS:
        for wrapper in (CursorWrapper, debug_wrapper):
            method = vars(wrapper).get(name)
            if (method or (wrapper is CursorWrapper and hasattr(driver_cursor, name))) and not hasattr(method, "needs_scope"):
                setattr(wrapper, name, in_scope_only(name, method))


def in_scope_only(name: str, method: Callable[..., object] | None) -> Callable[..., object]:
    position, keyword, template = OTHER_METHODS[name]

    def call(self: CursorWrapper, *arguments: object, **named: object) -> object:
        used = arguments[position] if position < len(arguments) else named.get(keyword)
        if self.db.vendor == "postgresql":
            require_scope(template.format(used) if template else used, self.db)
        return method(self, *arguments, **named) if method else getattr(self.cursor, name)(*arguments, **named)

    setattr(call, "needs_scope", True)
    return call


def require_scope(sql: Any, database: Any) -> None:
    name = not any(scope.is_open for scope in scopes.get()) and guarded_name_in(sql, database)
    if not name:
        return
    modules = [str(frame.f_globals.get("__name__")) for frame, _ in traceback.walk_stack(None)]
    if any(module.endswith(".management.commands.createsuperuser") for module in modules):
        raise NoCustomer("createsuperuser cannot see the users of other regions. Register the user through your site, and grant the rights in the shell")
    if not any(DJANGO_TOOL.match(module) for module in modules):
        raise NoCustomer(
            f"this thread works for no customer, so its statement on {name.rstrip('(')} would miss the rows of customers in other partitions. "
            "Put the work into foreshard.hold(customer), or into foreshard.local_customers() if it is meant for whichever customers are in this database"
        )


def guarded_name_in(sql: Any, database: Any) -> str | None:
    """Reads the catalog only for a statement with such names, since others may have to be the first of a transaction, or end a failed one."""
    text = sql.as_string(database.connection) if hasattr(sql, "as_string") else sql.decode(errors="replace") if isinstance(sql, bytes) else str(sql)
    text = BEFORE_FROM.sub(lambda head: head[0].replace(",", " "), LITERAL_OR_COMMENT.sub(" ", text.lower()))
    names = (name.replace('"', "") for name in [*TABLE.findall(text), *(name + "(" for name, is_call in CALL.findall(text) if is_call)])
    return next((name for name in names if name in guarded_names(database)), None)


def guarded_names(database: Any) -> set[str]:
    key = (database.alias, database.settings_dict["NAME"])
    if key not in catalogs or time.monotonic() >= catalogs[key][0]:
        with database.wrap_database_errors, database.connection.cursor() as cursor:
            cursor.execute(HAS_GROUP)
            has_group, is_current = cursor.fetchone()
            if has_group and not is_current:
                raise ImproperlyConfigured("The fence is older than this middleware: run foreshard tables install")
            if has_group:
                cursor.execute("SELECT foreshard_tables.guarded_names()")
            catalogs[key] = (time.monotonic() + CATALOG_SECONDS, {row[0] for row in cursor.fetchall()})
    return catalogs[key][1]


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
    async def handle_and_release(self: ASGIHandler, scope: object, receive: object, send: Send) -> None:
        holds: list[Hold] = []
        context = contextvars.copy_context()  # A cancelled call leaves its own executor in the present context.
        token = asgi_holds.set(holds)
        own_scope = Scope()
        request_scope.set(own_scope)
        try:
            with contextlib.suppress(RequestAborted):
                await handle(self, scope, receive, functools.partial(send_while_at_home, holds, send))
        finally:
            asgi_holds.reset(token)
            # This runs in the request's thread, and so after a view that is still working there.
            await asyncio.shield(context.run(asyncio.create_task, sync_to_async(release_remaining)(holds, own_scope)))

    setattr(ASGIHandler, name, handle_and_release)


async def send_while_at_home(holds: list[Hold], send: Send, message: dict[str, object]) -> None:
    """Ends an event stream as Hold.while_at_home does. Django may iterate in the event loop, where nothing can query."""
    for held in holds:
        if held.events and message.get("more_body") and time.monotonic() >= held.next_check and await sync_to_async(held.has_left)():
            await send({"type": "http.response.body"})
            await sync_to_async(held.events.close)()
            raise RequestAborted()
    await send(message)


def release_remaining(holds: list[Hold], scope: Scope) -> None:
    scope.close()
    for held in holds:
        was_held = held.id is not None
        held.release()
        if was_held or held.events:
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


def diagnosis(error: BaseException | None) -> Any:
    return getattr(error and error.__cause__, "diag", None)


def sql_state(error: BaseException | None) -> object:
    return getattr(diagnosis(error), "sqlstate", None)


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


def answer(request: HttpRequest, status: int, question: dict[str, list[str]] | None = None) -> HttpResponse:
    discard_body(request)
    response = HttpResponse(status=status)
    response._has_been_logged = status == 421  # It is for the proxy, and Django would log it as a client's mistake.
    for name, values in (question or {}).items():
        response["Foreshard-" + name] = ",".join(quote(value, safe="", errors="replace") for value in values)
    return response
