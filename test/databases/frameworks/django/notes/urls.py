from django.http import HttpResponse, JsonResponse
from django.urls import path

from .models import Note


def notes(request):
    if request.method == 'POST':
        return JsonResponse({'id': Note.objects.create(text=request.body.decode()).id})
    return JsonResponse(list(Note.objects.values_list('text', flat=True)), safe=False)


urlpatterns = [path('', lambda request: HttpResponse('ok')), path('notes', notes)]
