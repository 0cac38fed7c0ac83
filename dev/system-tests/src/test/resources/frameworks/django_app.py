"""Django's sessions and cache, redis-py's lock and the rate limiter "limits" in two regions: django_app.py PORT PORT"""
import os
import sys
import threading

import django
import limits
import redis
from django.conf import settings

US, EU = (f"redis://127.0.0.1:{port}" for port in sys.argv[1:3])
settings.configure(
    SECRET_KEY="test",
    CACHES={name: {"BACKEND": "django_redis.cache.RedisCache", "LOCATION": url} for name, url in [("default", US), ("eu", EU)]},
)
django.setup()

from django.contrib.sessions.backends.base import UpdateError
from django.contrib.sessions.backends.cache import SessionStore
from django.core.cache import caches


def move():
    print("move", flush=True)
    sys.stdin.readline()


def expect(expected, actual):
    assert expected == actual, f"expected {expected!r}, got {actual!r}"


def session_in(alias, key=None):
    settings.SESSION_CACHE_ALIAS = alias
    return SessionStore(key)


def sessions():
    login = session_in("default")
    login["user"] = "ann"
    login.save()
    key = login.session_key
    move()
    abroad = session_in("eu", key)
    expect("ann", abroad["user"])
    session_in("default", key).flush()
    abroad["theme"] = "dark"
    try:
        abroad.save()
        raise AssertionError("a session was saved after its logout")
    except UpdateError:
        expect(None, session_in("eu", key).get("user"))


def cache():
    us, eu = caches["default"], caches["eu"]
    us.set_many({"page-a": [1, 2], "page-b": "two"}, 600)
    expect(True, us.add("hits", 1))
    move()
    expect({"page-a": [1, 2], "page-b": "two"}, eu.get_many(["page-a", "page-b", "page-c"]))
    expect(6, eu.incr("hits", 5))
    expect(2, eu.delete_pattern("page-*"))
    expect(None, us.get("page-a"))


def count_under_lock(url):
    client = redis.Redis.from_url(url)
    for _ in range(10):
        with client.lock("python-lock"):
            client.set("python-count", int(client.get("python-count")) + 1)


def end_program(failure):
    """A thread that fails may keep the lock, for which the other one would wait for ever."""
    threading.__excepthook__(failure)
    os._exit(1)


def lock():
    threading.excepthook = end_program
    client = redis.Redis.from_url(US)
    client.set("python-count", 0)
    threads = [threading.Thread(target=count_under_lock, args=[url], daemon=True) for url in (US, EU)]
    with client.lock("python-lock"):
        move()
        for thread in threads:
            thread.start()
    for thread in threads:
        thread.join()
    expect(b"20", client.get("python-count"))


def rate_limit():
    storages = [limits.storage.storage_from_string(url) for url in (US, EU)]
    limiters = [limits.strategies.FixedWindowRateLimiter(storage) for storage in storages]
    limit = limits.parse("3/hour")
    passed = [limiters[0].hit(limit, "ann")]
    move()
    passed += [limiters[attempt % 2].hit(limit, "ann") for attempt in range(7)]
    expect(3, sum(passed))


for scenario in (sessions, cache, lock, rate_limit):
    scenario()
print("ok")
