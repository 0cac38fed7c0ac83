"""The application of MiddlewareIT in Django. Its arguments are its own port and that of PostgreSQL."""

import contextlib
import sys
from wsgiref.simple_server import make_server

import django
from django.conf import settings
from django.core.wsgi import get_wsgi_application
from django.db import DatabaseError, connection, models
from django.http import HttpResponse
from django.urls import re_path

settings.configure(
    SECRET_KEY="test",
    ALLOWED_HOSTS=["*"],
    ROOT_URLCONF=__name__,
    INSTALLED_APPS=["django.contrib.sessions"],
    SESSION_ENGINE="django.contrib.sessions.backends.signed_cookies",
    MIDDLEWARE=["django.contrib.sessions.middleware.SessionMiddleware", "foreshard.Middleware"],
    DATABASES={"default": {"ENGINE": "django.db.backends.postgresql", "HOST": "127.0.0.1", "PORT": sys.argv[2], "NAME": "foreshard", "USER": "app"}},
    FORESHARD={
        "group": "g",
        "model": "sessions.User",
        "sign_up": "^/users$",
        "look_ups": [
            {"column": "users.email", "path": "^/users$", "field": "email"},
            {"column": "users.token", "path": "^/by/(.+)"},
            {"column": "users.token", "header": "Authorization"},
        ],
    },
)
django.setup()


class User(models.Model):
    email = models.TextField()

    class Meta:
        app_label = "sessions"
        db_table = "users"


def view(request):
    if request.path in ("/users", "/invite"):
        request.session["_auth_user_id"] = User.objects.create(email=request.POST["email"]).pk
    elif request.path.startswith("/visit"):
        connection.cursor().execute("UPDATE users SET visits = visits + 1 WHERE id = %s", [request.session["_auth_user_id"]])
        if request.path.endswith("swallowed"):
            with contextlib.suppress(DatabaseError):
                connection.cursor().execute("SELECT 1 / 0")
    return HttpResponse(status=500 if request.path.endswith("failed") else 200)


urlpatterns = [re_path("", view)]
make_server("127.0.0.1", int(sys.argv[1]), get_wsgi_application()).serve_forever()
