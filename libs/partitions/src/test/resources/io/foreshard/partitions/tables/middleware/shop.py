"""The application of MiddlewareIT in Django. Its arguments are its own port, that of PostgreSQL, and the database."""

import contextlib
import json
import logging
import os
import sys
import time
from typing import Iterator
from wsgiref.simple_server import make_server

import django
import foreshard
from django.conf import settings
from django.core.wsgi import get_wsgi_application
from django.db import connection, models, transaction
from django.db.backends.signals import connection_created
from django.http import HttpRequest, HttpResponse, StreamingHttpResponse
from django.urls import re_path

settings.configure(
    SECRET_KEY="test",
    ALLOWED_HOSTS=["*"],
    ROOT_URLCONF=__name__,
    INSTALLED_APPS=["django.contrib.sessions"],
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


class User(models.Model):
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
if os.getenv("RECEIVER"):
    connection_created.connect(choose_tenant)
urlpatterns = [re_path("^tenant/(.+)", tenant), re_path("^gated/(.+)", gated), re_path("^work", work), re_path("", view)]
make_server("127.0.0.1", int(sys.argv[1]), get_wsgi_application()).serve_forever()
