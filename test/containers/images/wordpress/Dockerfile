FROM scratch
ADD debian.tar /
ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
RUN cp -rL /usr/share/wordpress /usr/src/wordpress; rm -r /usr/share/wordpress /var/www/html/* /usr/src/wordpress/.htaccess \
 && ln -sf /dev/stderr /var/log/apache2/error.log && ln -sf /dev/stdout /var/log/apache2/access.log
COPY wp-config.php /usr/src/wordpress/
COPY --chmod=755 entrypoint /usr/local/bin/
WORKDIR /var/www/html
VOLUME /var/www/html
EXPOSE 80
STOPSIGNAL SIGWINCH
ENTRYPOINT ["entrypoint"]
CMD ["apache2", "-DFOREGROUND"]
