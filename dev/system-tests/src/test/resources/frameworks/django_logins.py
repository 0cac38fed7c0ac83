"""Ten logins with 20 requests each, with the guide's recipe as local_sessions.py: django_logins.py PORT"""
import asyncio
import sys

import django
from django.conf import settings
from django.http import HttpResponse
from django.test import Client
from django.urls import path

settings.configure(
    SECRET_KEY="test",
    ALLOWED_HOSTS=["testserver"],
    ROOT_URLCONF=__name__,
    MIDDLEWARE=["django.contrib.sessions.middleware.SessionMiddleware"],
    SESSION_ENGINE="local_sessions",
    CACHES={"default": {"BACKEND": "django_redis.cache.RedisCache", "LOCATION": f"redis://127.0.0.1:{sys.argv[1]}"}},
)
django.setup()


def log_in(request):
    request.session.cycle_key()
    request.session["user"] = "ann"
    return HttpResponse()


urlpatterns = [path("login", log_in), path("", lambda request: HttpResponse(request.session["user"]))]

from local_sessions import SessionStore

# Asynchronous logins of later releases of Django draw their ids with this method.
assert len(asyncio.run(SessionStore()._aget_new_session_key())) == 32

for _ in range(10):
    browser = Client()
    browser.post("/login")
    for _ in range(20):
        assert browser.get("/").content == b"ann"
    print(browser.cookies["sessionid"].value)
