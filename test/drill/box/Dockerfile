FROM scratch
COPY busybox /bin/busybox
RUN ["/bin/busybox", "--install", "-s", "/bin"]
COPY --chmod=755 names /www/cgi-bin/
RUN echo ok > /www/index.html
EXPOSE 80
CMD ["sh", "-c", "trap exit TERM; httpd -f -h /www & wait"]
