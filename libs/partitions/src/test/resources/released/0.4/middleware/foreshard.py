"""Foreshard's middleware for Django. docs/guides/existing-applications.md explains it and its setting FORESHARD."""

import contextvars
import json
import re
from urllib.parse import quote, unquote

from django.apps import apps
from django.conf import settings
from django.core.exceptions import PermissionDenied
from django.db import DatabaseError, connection, transaction
from django.db.models.signals import pre_save
from django.http import HttpResponse

MAX_VALUE = 256
new_customer = contextvars.ContextVar("foreshard_new_customer", default=None)


class Middleware:
    def __init__(self, get_response):
        self.get_response = get_response
        self.options = settings.FORESHARD
        self.model = apps.get_model(self.options.get("model", settings.AUTH_USER_MODEL))
        pre_save.connect(give_drawn_id, sender=self.model)

    def __call__(self, request):
        signs_up = request.method == "POST" and re.search(self.options.get("sign_up", "(?!)"), request.path)
        if "Foreshard-Found" in request.headers:
            return self.serve(request, unquote(request.headers.get("Foreshard-Customer", "")), signs_up)

        customer = getattr(request, "session", {}).get(self.options.get("session_key", "_auth_user_id"))
        question = self.look_up(request)
        named = request.headers.get("Foreshard-Named")
        if named == "false" and (signs_up or customer or question):
            if signs_up:
                question.update({"Customer": self.draw_id(), "Sign-Up": "true"})
            elif customer:
                question["Customer"] = customer
            return answer(421, question)
        if named == "true" and (signs_up or question):
            return answer(503)  # The sidecar has not answered, and an unknown home is no unknown value.
        return self.serve(request, customer, False)

    def serve(self, request, customer, signs_up):
        """Runs the request in one transaction, during which the customer cannot move."""
        if not customer:
            return self.get_response(request)
        with transaction.atomic():
            try:
                with connection.cursor() as cursor:
                    cursor.execute("SELECT foreshard_tables.enter(%s, %s)", [self.options["group"], str(customer)])
            except DatabaseError as error:
                if getattr(getattr(error.__cause__, "diag", None), "sqlstate", None) not in ("FS001", "FS002", "40001"):
                    raise
                transaction.set_rollback(True)
                return answer(421)
            token = new_customer.set(customer if signs_up else "")
            try:
                response = self.get_response(request)
            finally:
                new_customer.reset(token)
            if response.status_code >= 500:
                transaction.set_rollback(True)
            else:
                # If the view has swallowed an error of the database, this fails, where a commit would roll back in silence.
                with connection.cursor() as cursor:
                    cursor.execute("SELECT")
            return response

    def look_up(self, request):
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

    def draw_id(self):
        meta = self.model._meta
        if meta.pk.has_default():
            return meta.pk.get_default()
        with connection.cursor() as cursor:
            cursor.execute("SELECT nextval(pg_get_serial_sequence(%s, %s))", [connection.ops.quote_name(meta.db_table), meta.pk.column])
            return cursor.fetchone()[0]


def give_drawn_id(sender, instance, **_):
    """Gives a new customer the id under which it has signed up. Any other, such as an invited user, may exist in another region already."""
    customer = new_customer.get()
    if customer is None or not instance._state.adding:
        return
    if not customer or sender._base_manager.filter(pk=customer).exists():
        raise PermissionDenied("Foreshard: a customer's request cannot create another customer")
    instance.pk = sender._meta.pk.to_python(customer)


def field(request, name):
    """Returns a field of a JSON body, a form or the query."""
    if request.content_type != "multipart/form-data":
        try:
            return json.loads(request.body)[name]
        except (ValueError, LookupError, TypeError):
            pass
    return request.POST.get(name, request.GET.get(name))


def answer(status, question=None):
    response = HttpResponse(status=status)
    response._has_been_logged = status == 421  # It is for the proxy, and Django would log it as a client's mistake.
    for name, value in (question or {}).items():
        response["Foreshard-" + name] = quote(str(value), safe="", errors="replace")
    return response
