# shellcheck shell=sh
# shellcheck disable=SC2154 # user_settings, draft, dir, has_file and value come from server.sh and config.sh
# Says in the boot report what the user's configuration has. With that, the handlers can tell a change of the
# configuration from a change that a client made at run time. model/servers/start-checksums.ts reads these fields.

# checksums FIELD [PREFIX]: reads lines, and prints ` FIELD=PREFIX` with the checksum of each line's first word. For the
# fields `users` and `acl`, the checksum of the whole line follows each. Those of `acl` are twice as long. Prints nothing
# for a long list: the handlers read 1,024 characters in each round, and `acl` once, for up to 2,000 users.
checksums() {
  LC_ALL=C awk -v field="$1" -v prefix="${2:-}" '
    function sum_of(text, factor, modulus,   sum, i) {
      for (i = 1; i <= length(text); i++) sum = (sum * factor + code[substr(text, i, 1)]) % modulus
      return sprintf("%04x", sum)
    }
    function checksum(text) { return sum_of(text, 251, 65521) (field == "acl" ? sum_of(text, 257, 65519) : "") }
    BEGIN { for (i = 1; i < 256; i++) code[sprintf("%c", i)] = i }
    NF > 0 {
      name = $1
      gsub(/^["\047]|["\047]$/, "", name)
      list = list checksum(name) (field == "named" ? "" : checksum($0))
    }
    END { if (length(list) <= (field == "acl" ? 32000 : 384)) printf " %s=%s%s", field, prefix, list }'
}

# find_acl_file: sets `acl_file` to the path of the configuration's ACL file, or to nothing
find_acl_file() {
  setting aclfile
  case $value in '' | /*) acl_file=$value ;; *) acl_file=$dir/$value ;; esac
}

# declared WORD [PREFIX]: prints the lines of the configuration and of its ACL file that begin with the pattern WORD. PREFIX
# replaces that word.
declared() {
  {
    flatten "$draft"
    [ -z "$acl_file" ] || cat -- "$acl_file" 2>/dev/null
  } | LC_ALL=C sed -nE "s/^[[:space:]]*[\"']?$1[\"']?[[:space:]]+/${2:-}/p"
}

# acl_file_form: prints `saved` if ACL SAVE may have written the ACL file, and otherwise `written`. That command needs a
# writable folder, gives each line a rule for all commands, and writes no password in clear text.
acl_file_form() {
  if [ -n "$acl_file" ] && [ -w "${acl_file%/*}/" ] && ! LC_ALL=C grep -qs ' >' "$acl_file" &&
    ! LC_ALL=C grep -qsvE '^(user|role) .* [+-]@all( |$)' "$acl_file"; then
    printf saved
  else
    printf written
  fi
}

# configuration_fields: prints the fields `file`, `named`, `users` and `acl` of the boot report. No field may follow `acl`,
# because it can be long.
configuration_fields() {
  printf ' file=%s' "${has_file:-no}"
  printf '%s\n' "$user_settings" | grep -Ev '^(user|rename-command):' | checksums named
  find_acl_file
  declared_users=$(declared '[uU][sS][eE][rR]')
  printf '%s\n' "$declared_users" | checksums users
  { printf '%s\n' "$declared_users" && declared '[rR][oO][lL][eE]' role:; } | checksums acl "$(acl_file_form):"
}
