import os
from urllib.parse import urlsplit

url = urlsplit(os.environ['DATABASE_URL'])
DATABASES = {
    'default': {
        'ENGINE': 'django.db.backends.postgresql',
        'NAME': url.path[1:],
        'USER': url.username,
        'PASSWORD': url.password,
        'HOST': url.hostname,
        'PORT': url.port,
        'CONN_MAX_AGE': 60,
    }
}
ALLOWED_HOSTS = ['.localhost', '127.0.0.1']
DEFAULT_AUTO_FIELD = 'django.db.models.BigAutoField'
INSTALLED_APPS = ['django.contrib.auth', 'django.contrib.contenttypes', 'notes']
ROOT_URLCONF = 'notes.urls'
SECRET_KEY = 'only for this test'
USE_TZ = True
