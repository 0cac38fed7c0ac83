"""The site of SiteComparison in Django. PLAIN=1 leaves the middleware out."""

import asyncio
import contextlib
import os
import time
from typing import Callable, Iterator

import django
import psycopg2
from asgiref.sync import sync_to_async
from django.conf import settings
from django.core.asgi import get_asgi_application
from django.core.wsgi import get_wsgi_application
from django.db import DatabaseError, connection, models, transaction
from django.http import HttpRequest, HttpResponse, StreamingHttpResponse
from django.urls import path

settings.configure(
    SECRET_KEY="test",
    ALLOWED_HOSTS=["*"],
    ROOT_URLCONF=__name__,
    INSTALLED_APPS=["django.contrib.sessions"] + ([] if os.getenv("PLAIN") else ["foreshard.App"]),
    SESSION_ENGINE="django.contrib.sessions.backends.signed_cookies",
    MIDDLEWARE=["django.contrib.sessions.middleware.SessionMiddleware"] + ([] if os.getenv("PLAIN") else ["foreshard.Middleware"]),
    DATABASES={"default": {"ENGINE": "django.db.backends.postgresql", "NAME": os.environ["PGDATABASE"], "ATOMIC_REQUESTS": "ATOMIC_REQUESTS" in os.environ}},
    LOGGING={"version": 1, "handlers": {"log": {"class": "logging.StreamHandler"}}, "root": {"handlers": ["log"]}},
    FORESHARD={
        "group": "site",
        "model": "sessions.User",
        "session_key": "_auth_user_id",
        "customer": lambda request: request.headers.get("X-User"),
        "sign_up": "^/users$",
        "look_ups": [{"column": "users.email", "field": "email"}, {"column": "users.email", "field": "other"}],
    },
)
django.setup()
urlpatterns = []


class User(models.Model):
    email = models.TextField()

    class Meta:
        app_label = "sessions"
        db_table = "users"


def route(view: Callable[[HttpRequest], object]) -> None:
    urlpatterns.append(path(view.__name__, transaction.non_atomic_requests(view) if asyncio.iscoroutinefunction(view) else view))


def email(request: HttpRequest) -> str:
    return str(User.objects.get(pk=request.headers["X-User"]).email)


def note(request: HttpRequest, body: str) -> int:
    with connection.cursor() as cursor:
        cursor.execute("INSERT INTO notes (user_id, body) VALUES (%s, %s) RETURNING id", [request.headers["X-User"], body])
        return int(cursor.fetchone()[0])


def count_as_worker(note_id: int) -> int:
    with contextlib.closing(psycopg2.connect("")) as other, other.cursor() as cursor:
        cursor.execute("SELECT count(*) FROM notes WHERE id = %s", [note_id])
        return int(cursor.fetchone()[0])


@route
def up(request: HttpRequest) -> HttpResponse:
    return HttpResponse("ok")


@route
def page(request: HttpRequest) -> HttpResponse:
    return HttpResponse(email(request))


@route
def upload(request: HttpRequest) -> HttpResponse:
    note(request, "upload")
    return HttpResponse(request.FILES["file"].size)


@route
def raw(request: HttpRequest) -> HttpResponse:
    return HttpResponse(len(request.read()))


@route
def job(request: HttpRequest) -> HttpResponse:
    return HttpResponse(count_as_worker(note(request, "job")))


@route
def on_commit(request: HttpRequest) -> HttpResponse:
    response = HttpResponse()
    with transaction.atomic():
        note_id = note(request, "on_commit")
        transaction.on_commit(lambda: response.write(count_as_worker(note_id)))
    return response


@route
def durable(request: HttpRequest) -> HttpResponse:
    with transaction.atomic(durable=True):
        note(request, "durable")
    with transaction.atomic(durable=True):
        note(request, "undone")
        transaction.set_rollback(True)
    return HttpResponse("ok")


@route
def failed(request: HttpRequest) -> HttpResponse:
    note(request, "failed")
    raise RuntimeError("the view fails on purpose")


@route
def swallowed(request: HttpRequest) -> HttpResponse:
    note(request, "before")
    with contextlib.suppress(DatabaseError):
        connection.cursor().execute("SELECT 1 / 0")
    note(request, "after")
    return HttpResponse("ok")


@route
def slow(request: HttpRequest) -> HttpResponse:
    note(request, "first")
    connection.close()
    time.sleep(0.5)
    note(request, "second")
    return HttpResponse("ok")


@route
def afterwards(request: HttpRequest) -> HttpResponse:
    class ResponseWithWork(HttpResponse):
        def close(self) -> None:
            super().close()
            time.sleep(0.3)
            note(request, "afterwards")

    note(request, "answer")
    return ResponseWithWork("ok")


@route
async def library(request: HttpRequest) -> HttpResponse:
    await asyncio.sleep(0.05)
    await sync_to_async(User.objects.exists)()
    return HttpResponse("ok")


@route
def export(request: HttpRequest) -> HttpResponse:
    def lines() -> Iterator[str]:
        for _ in range(3):
            yield email(request) + "\n"
            time.sleep(0.15)

    return StreamingHttpResponse(lines())


@route
def events(request: HttpRequest) -> HttpResponse:
    def messages() -> Iterator[str]:
        while True:
            yield f"data: {email(request)}\n\n"
            time.sleep(0.2)

    note(request, "events")
    return StreamingHttpResponse(messages(), content_type="text/event-stream", headers={"X-Accel-Buffering": "no"})


@route
def users(request: HttpRequest) -> HttpResponse:
    User.objects.create(email=request.POST["email"])
    return HttpResponse("created")


@route
def login(request: HttpRequest) -> HttpResponse:
    return HttpResponse("known" if User.objects.filter(email=request.POST["email"]).exists() else "unknown")


application = get_wsgi_application()
asgi = get_asgi_application()
