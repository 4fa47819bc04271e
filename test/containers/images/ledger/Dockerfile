# Seven databases behind one web server, which stores numbers durably in the one that its argument names.
FROM scratch
ADD debian.tar /
COPY mongodb /usr/local/
ENV PATH=/usr/local/bin:/usr/lib/rabbitmq/bin:/usr/sbin:/usr/bin:/sbin:/bin
COPY ledger.py /
EXPOSE 80
ENTRYPOINT ["python3", "/ledger.py"]
