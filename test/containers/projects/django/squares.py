import os

from celery import Celery
from django.conf import settings
from django.core.wsgi import get_wsgi_application
from django.http import HttpResponse
from django.urls import path

queue = Celery("squares", broker=os.environ["BROKER"], backend=os.environ["RESULTS"])


@queue.task(name="square")
def square(number):
    return number * number


def start(request, number):
    return HttpResponse(square.delay(number).id)


def result(request, task):
    return HttpResponse(str(queue.AsyncResult(task).get(timeout=2)))


urlpatterns = [path("start/<int:number>", start), path("result/<task>", result)]
settings.configure(ROOT_URLCONF=__name__, ALLOWED_HOSTS=["*"], SECRET_KEY="example")
application = get_wsgi_application()
