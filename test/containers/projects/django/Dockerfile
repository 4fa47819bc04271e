FROM python:3.11
RUN echo 'app:x:1000:1000::/app:/bin/sh' >> /etc/passwd
WORKDIR /app
COPY . .
USER app
EXPOSE 8000
CMD ["gunicorn", "--bind", "0.0.0.0:8000", "--threads", "8", "squares:application"]
