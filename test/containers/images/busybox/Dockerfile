# A web server whose page /cgi-bin/sh runs the body of a request, so that tests see an instance from within.
FROM scratch
COPY busybox /bin/busybox
RUN ["/bin/busybox", "--install", "-s", "/bin"]
RUN mkdir -p /etc /www/cgi-bin /deleted/folder /seeded && mkdir -m 1777 /tmp \
 && printf 'root:x:0:0::/root:/bin/sh\napp:x:999:999::/home/app:/bin/sh\n' > /etc/passwd \
 && printf 'root:x:0:\napp:x:999:\nmail:x:8:app\n' > /etc/group \
 && echo hello > /www/index.html && echo seed > /seeded/file && chown -R app:app /seeded && ln -s / /host
RUN rm -r /deleted
COPY --chmod=755 sh /www/cgi-bin/
COPY --chmod=755 entrypoint serve /bin/
ENV FROM_IMAGE=yes
EXPOSE 80
ENTRYPOINT ["entrypoint"]
CMD ["serve"]
