/** Shell scripts that read the login of a database from the variables of its official image. */

/** `setting NAME...` prints the first variable with a value, or the file that `NAME_FILE` names. */
export const settingScript: string = `
setting() {
  for name; do
    eval "value=\\$$name file=\\$$name"_FILE
    [ -z "$file" ] || value=$(cat "$file")
    [ -z "$value" ] || break
  done
  printf %s "$value"
}`;

/** Exports the user, the password and the database for the programs of PostgreSQL. */
export const postgresLoginScript: string = `${settingScript}
PGUSER=$(setting POSTGRES_USER)
PGPASSWORD=$(setting POSTGRES_PASSWORD)
PGDATABASE=$(setting POSTGRES_DB)
: "\${PGUSER:=postgres}" "\${PGDATABASE:=$PGUSER}"
export PGUSER PGPASSWORD PGDATABASE`;
