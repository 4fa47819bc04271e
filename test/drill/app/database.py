"""A pool of connections to PostgreSQL. A connection is dropped after an error."""
import os

import psycopg2

idle = []


def connect():
    try:
        return idle.pop()
    except IndexError:
        return psycopg2.connect(os.environ['DATABASE_URL'])


def query(statement, *values):
    connection = connect()
    connection.autocommit = True

    cursor = connection.cursor()
    cursor.execute(statement, values)
    rows = [row[0] for row in cursor] if cursor.description else []

    if len(idle) < 3:
        idle.append(connection)

    return rows
