FROM scratch
ADD debian.tar /
ENV PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
RUN mkdir -p /var/www/html && cp /usr/share/adminer/adminer.php /var/www/html/index.php
USER www-data
STOPSIGNAL SIGINT
EXPOSE 8080
CMD ["php", "-S", "0.0.0.0:8080", "-t", "/var/www/html"]
