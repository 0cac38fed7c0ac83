"""The application of MiddlewareIT in Django. Its arguments are its own port, that of PostgreSQL, and the database."""

import asyncio
import contextlib
import json
import logging
import os
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Callable, Iterator
from wsgiref.simple_server import make_server

import django
import foreshard
from django.conf import settings
from django.contrib.auth.management.commands import createsuperuser
from django.core.asgi import get_asgi_application
from django.core.management import call_command
from django.core.wsgi import get_wsgi_application
from django.db import connection, migrations, models, transaction
from django.db.backends.signals import connection_created
from django.http import HttpRequest, HttpResponse, StreamingHttpResponse
from django.urls import re_path

settings.configure(
    SECRET_KEY="test",
    ALLOWED_HOSTS=["*"],
    ROOT_URLCONF=__name__,
    INSTALLED_APPS=["django.contrib.sessions", *os.getenv("APP", "foreshard.App").split()],
    SESSION_ENGINE="django.contrib.sessions.backends.signed_cookies",
    MIDDLEWARE=["django.contrib.sessions.middleware.SessionMiddleware", "foreshard.Middleware"],
    DATABASES={"default": {"ENGINE": "django.db.backends.postgresql", "HOST": "127.0.0.1", "PORT": sys.argv[2], "NAME": sys.argv[3], "USER": "app"}},
    AUTH_USER_MODEL="sessions.User",
    FORESHARD={
        "group": "g",
        "sign_up": "^/users$",
        "look_ups": [
            {"column": "users.email", "path": "^/users$", "field": "email"},
            {"column": "users.token", "path": "^/by/(.+)"},
            {"column": "users.token", "header": "Authorization"},
        ],
        **json.loads(os.getenv("OPTIONS", "{}")),
    },
)
django.setup()
logging.basicConfig()


class UserManager(models.Manager):
    def create_superuser(self, email: str) -> None:
        self.create(email=email)


class User(models.Model):
    USERNAME_FIELD = "email"
    REQUIRED_FIELDS: list[str] = []

    objects = UserManager()
    email = models.TextField()

    class Meta:
        app_label = "sessions"
        db_table = "users"


def wait_at_the_gate() -> None:
    open("waiting", "w").close()
    while os.path.exists("waiting"):
        time.sleep(0.01)


def visit_behind_the_gate() -> Iterator[str]:
    wait_at_the_gate()
    connection.cursor().execute("UPDATE users SET visits = visits + 1")
    yield "ok"


def rare_events() -> Iterator[str]:
    yield f"{User.objects.count()};"
    wait_at_the_gate()
    time.sleep(foreshard.HOME_CHECK_SECONDS)
    yield f"{User.objects.count()};"


def gated(request: HttpRequest, moment: str) -> HttpResponse:
    if moment == "events":
        return StreamingHttpResponse(rare_events(), content_type="text/event-stream")
    if moment == "thread":
        threading.Thread(target=list, args=[visit_behind_the_gate()]).start()
        return HttpResponse()
    if moment == "afterwards":
        response = HttpResponse()
        response._resource_closers.append(lambda: list(visit_behind_the_gate()))
        return response
    return (StreamingHttpResponse if moment == "stream" else HttpResponse)(visit_behind_the_gate())


def work(request: HttpRequest) -> HttpResponse:
    """Runs the queued job. A refusal has to leave the worker's transaction usable."""
    with transaction.atomic() if "transaction" in request.GET else contextlib.nullcontext():
        try:
            with foreshard.hold(queue[-1]):
                list(visit_behind_the_gate())
        except foreshard.CustomerAway as away:
            User.objects.exists()
            return HttpResponse(f"away {away.home or ''}")
    return HttpResponse("done")


def count_in_threads(request: HttpRequest) -> HttpResponse:
    """The pool's thread is older than every request but the first."""
    counts = [pool.submit(User.objects.count).result()]
    thread = threading.Thread(target=lambda: counts.append(User.objects.count()))
    thread.start()
    thread.join()
    return HttpResponse(sum(counts))


def report(name: str, job: Callable[[], object]) -> None:
    try:
        job()
        print(f"done: {name}", flush=True)
    except foreshard.NoCustomer:
        print(f"refused: {name}", flush=True)


def use_other_methods() -> None:
    """It is refused only if a procedure and a COPY both are. Each connection must leave the methods as the first one has made them."""
    guarded = type(connection.cursor()).callproc
    connection.execute_wrappers.clear()
    connection.close()
    assert type(connection.cursor()).callproc is guarded
    with contextlib.suppress(foreshard.NoCustomer):
        connection.cursor().callproc("user_count")
        return
    connection.cursor().copy_expert(file=sys.stdout, sql="COPY users TO STDOUT")


def work_without_a_customer(statements: list[str]) -> None:
    """A worker has not loaded the middleware."""
    for statement in statements:
        report(statement, lambda: connection.cursor().execute(statement))
    report("a job", User.objects.count)
    report("another way in", use_other_methods)
    report("local customers", lambda: foreshard.local_customers()(User.objects.count)())
    with connection.schema_editor() as editor:
        report("a migration", lambda: migrations.RunSQL("UPDATE users SET visits = 0").database_forwards("sessions", editor, None, None))


async def print_events_under_asgi() -> None:
    async def send(message: dict[str, bytes]) -> None:
        if message.get("more_body"):
            print("event", message["body"].decode())
        elif "status" not in message:
            print("end")

    messages: asyncio.Queue[object] = asyncio.Queue()
    messages.put_nowait({"type": "http.request"})
    headers = [(b"foreshard-found", b"true"), (b"foreshard-customer", b"7")]
    await get_asgi_application()({"type": "http", "method": "GET", "path": "/gated/events", "headers": headers}, messages.get, send)


def choose_tenant(**_: object) -> None:
    logging.warning("the receiver runs")
    connection.cursor().execute("SET app.tenant = %s", [tenants[-1]])


def tenant(request: HttpRequest, name: str) -> HttpResponse:
    """Leaves it to a receiver to set the tenant, which is safe without Foreshard because each request opens its connection."""
    tenants.append(name)
    with connection.cursor() as cursor:
        cursor.execute("SHOW app.tenant")
        return HttpResponse(cursor.fetchone()[0])


def view(request: HttpRequest) -> HttpResponse:
    if request.path in ("/users", "/invite"):
        request.session["_auth_user_id"] = User.objects.create(email=request.POST["email"]).pk
    elif request.path == "/queue":
        queue.append(request.headers["Foreshard-Customer"])
    elif request.path.startswith("/visit"):
        connection.cursor().execute("UPDATE users SET visits = visits + 1 WHERE id = %s", [request.session["_auth_user_id"]])
    return HttpResponse(status=500 if request.path.endswith("failed") else 200)


tenants = ["nobody"]
queue: list[str] = []
pool = ThreadPoolExecutor(1)
if os.getenv("RECEIVER"):
    connection_created.connect(choose_tenant)
urlpatterns = [re_path("^tenant/(.+)", tenant), re_path("^gated/(.+)", gated), re_path("^work", work), re_path("^threads", count_in_threads)]
urlpatterns.append(re_path("", view))
if "STATEMENTS" in os.environ:
    work_without_a_customer(os.environ["STATEMENTS"].splitlines())
if "SUPERUSER" in os.environ:
    report("createsuperuser", lambda: call_command(createsuperuser.Command(), interactive=False, email=os.environ["SUPERUSER"]))
if "ASGI" in os.environ:
    asyncio.run(print_events_under_asgi())
else:
    make_server("127.0.0.1", int(sys.argv[1]), get_wsgi_application()).serve_forever()
