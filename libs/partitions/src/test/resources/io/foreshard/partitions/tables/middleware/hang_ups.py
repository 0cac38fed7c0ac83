"""Ends streamed answers of Django in each way that ASGI allows a server, and prints the holds before and after. Its argument is the port of PostgreSQL."""

import asyncio
import contextlib
import sys
import time
from typing import Awaitable, Callable

import psycopg2
from django.conf import settings
from django.core.asgi import get_asgi_application
from django.http import HttpRequest, HttpResponse, StreamingHttpResponse
from django.urls import re_path
from django.utils.decorators import async_only_middleware

Handler = Callable[[HttpRequest], Awaitable[HttpResponse]]
PAUSE_SECONDS = 0.1

settings.configure(
    SECRET_KEY="test",
    ROOT_URLCONF=__name__,
    INSTALLED_APPS=["django.contrib.sessions", "foreshard.App"],
    MIDDLEWARE=["__main__.outer_middleware", "foreshard.Middleware"],
    DATABASES={"default": {"ENGINE": "django.db.backends.postgresql", "HOST": "127.0.0.1", "PORT": sys.argv[1], "NAME": "foreshard", "USER": "app"}},
    FORESHARD={"group": "g", "model": "sessions.Session", "session_key": None, "customer": lambda request: request.scope["visit"].customer},
)


class Visit:
    """One request, whose client hangs up at the given moment."""

    def __init__(self, customer: int, way: str, moment: str) -> None:
        self.customer = customer
        self.way = way
        self.moment = moment
        self.holds_meanwhile = 0
        self.messages: asyncio.Queue[object] = asyncio.Queue()
        self.messages.put_nowait({"type": "http.request"})
        scope = {"type": "http", "method": "GET", "path": "/", "visit": self}
        self.task = asyncio.create_task(application(scope, self.messages.get, self.send))

    def count_holds(self) -> int:
        with contextlib.closing(psycopg2.connect(host="127.0.0.1", port=sys.argv[1], dbname="foreshard", user="app")) as database:
            cursor = database.cursor()
            cursor.execute("SELECT count(*) FROM foreshard_tables.holds_of(%s)", [str(self.customer)])
            return int(cursor.fetchone()[0])

    def hang_up(self) -> None:
        if self.way == "error":
            raise OSError("the client has hung up")
        self.messages.put_nowait({"type": "http.disconnect"})
        if self.way == "cancel":
            self.task.cancel()

    async def reach(self, moment: str) -> None:
        if moment == self.moment:
            self.holds_meanwhile = self.count_holds()
            self.hang_up()
            await asyncio.sleep(PAUSE_SECONDS)

    async def send(self, message: dict[str, object]) -> None:
        if message.get("body"):
            await self.reach("body")


def outer(get_response: Handler) -> Handler:
    async def handle(request: HttpRequest) -> HttpResponse:
        response = await get_response(request)
        await request.scope["visit"].reach("middleware")
        return response

    return handle


def export(request: HttpRequest) -> HttpResponse:
    """Nothing can stop this view's thread, so it needs its hold also after the hang-up."""
    visit = request.scope["visit"]
    if visit.moment == "view":
        visit.task.get_loop().call_soon_threadsafe(visit.hang_up)
        time.sleep(PAUSE_SECONDS)
        visit.holds_meanwhile = visit.count_holds()
    return StreamingHttpResponse(["line"])


async def main() -> None:
    cases = [(way, moment) for way in ("message", "cancel") for moment in ("view", "middleware", "body")] + [("error", "body")]
    for customer, (way, moment) in enumerate(cases):
        visit = Visit(customer, way, moment)
        with contextlib.suppress(asyncio.CancelledError, OSError):
            await visit.task
        print(f"{way} in the {moment}: {visit.holds_meanwhile}, then {visit.count_holds()}")


outer_middleware = async_only_middleware(outer)
urlpatterns = [re_path("", export)]
application = get_asgi_application()
asyncio.run(main())
