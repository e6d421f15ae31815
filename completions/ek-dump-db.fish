# fish completion for ek-dump-db
function __ek_dump_db_complete
    set -l typed (commandline -opc | string replace -r '^~/' "$HOME/")
    set -l token (commandline -ct)
    set -l current (string unescape -- "$token")
    set -l answer ($typed[1] __complete $typed[2..-1] "$current" 2>/dev/null </dev/null)
    or return
    set -l flag (string match -r -- '^-[^=]*=' "$current")
    switch "$answer"
        case :0
            # fish completes file names for a command that it does not know.
            complete -C "__ek_dump_db_files $token"
        case :16
            complete -C "__ek_dump_db_files $token" | string match -- '*/'
        case '*'
            set -e answer[-1]
            string join \n -- "$flag"$answer
    end
end
complete -c ek-dump-db -f -a '(__ek_dump_db_complete)'
