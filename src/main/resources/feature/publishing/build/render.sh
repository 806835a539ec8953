#!/bin/sh
# Renders CARREL_ENTRY into result/, where .entry names the first page: render.sh KIND [in-place]
# With `in-place`, a Shiny document stays in the working directory.
#   CARREL_HIDDEN_INPUT   the notebook cells whose code is hidden: NONE, TAGGED or ALL
#   CARREL_PARAMETERS     the report's parameters as a JSON object, if it has any
set -eu
# Colors would hide the error lines from Diagnosis.
export NO_COLOR=1
kind=$1
scripts=${0%/*}
result=$TMPDIR/result
output=$TMPDIR/carrel-output
name=${CARREL_ENTRY##*/}
folder=${CARREL_ENTRY%"$name"}
[ "${CARREL_PARAMETERS:-}" != '{}' ] || unset CARREL_PARAMETERS

keep() { # $1: the output directory; $2: the first page
    printf '%s\n' "$@" | perl "$scripts/keep-output.pl" "$kind"
}

first_page() ( # $1: the output directory
    cd "$1" || return
    stem=${CARREL_ENTRY%.*}
    for page in index.html "$stem.html" "$stem.pdf" "$stem.docx" "$stem".* "${name%.*}".* *.html *.pdf; do
        [ ! -f "$page" ] || { printf '%s\n' "$page"; return; }
    done
)

# An upload can contain the metadata of a rendering on the publisher's computer.
rm -f .output_metadata.json "./$folder.output_metadata.json"

case $kind in
rmarkdown)
    Rscript "$scripts/render.R"
    perl "$scripts/keep-output.pl" "$kind" <"$TMPDIR/rendered"
    ;;
notebook)
    python3 "$scripts/render_notebook.py" "$output/$folder"
    keep "$output" "${CARREL_ENTRY%.*}.html"
    ;;
r-script | python-script)
    export CARREL_OUTPUT_DIR="$output"
    mkdir "$output"
    if [ "$kind" = r-script ]; then Rscript "./$CARREL_ENTRY"; else python3 -u "./$CARREL_ENTRY"; fi
    [ -f "$output/index.html" ] || perl "$scripts/index.pl"
    keep "$output" index.html
    ;;
quarto)
    # Only a project has an output directory.
    [ -e _quarto.yml ] || [ -e _quarto.yaml ] || printf 'project:\n  render: ["%s"]\n' "$CARREL_ENTRY" >_quarto.yml
    set --
    if [ -n "${CARREL_PARAMETERS:-}" ]; then
        printf '%s\n' "$CARREL_PARAMETERS" >"$TMPDIR/parameters.yml"
        ! grep -qE ':"-?[0-9]+[.][0-9]*0"' "$TMPDIR/parameters.yml" ||
            echo "Warning: a parameter such as 0.50 is passed to Quarto as text. To pass a number, write 0.5."
        # Without --execute, Quarto would show a notebook's stored results.
        set -- --execute --execute-params "$TMPDIR/parameters.yml"
    fi
    # Quarto drops an email's recipients unless this variable names a server that understands them.
    export SPARK_CONNECT_USER_AGENT="${SPARK_CONNECT_USER_AGENT:-posit-connect/2026.03.0}"
    quarto render --output-dir _carrel "$@"
    # The previews would show personal emails to all readers.
    [ ! -e _carrel/.output_metadata.json ] || rm -rf _carrel/email-preview
    ! grep -qE 'rmd_output_metadata|output_metadata[$]set|attach_connect_email|suppress_scheduled_email' "./$CARREL_ENTRY" ||
        echo "Warning: Quarto ignores R Markdown's email settings and output files. Use 'format: email' and 'resources'."
    keep _carrel "$(first_page _carrel)"
    ;;
quarto-shiny | quarto-python-shiny)
    quarto render "./$CARREL_ENTRY"
    [ "${2:-}" = in-place ] || cp -Rp . "$result"
    # For Python, Quarto generates an ordinary Shiny app beside the document.
    if [ "$kind" = quarto-shiny ]; then echo "$CARREL_ENTRY"; else echo "${folder}app.py"; fi >"$result/.entry"
    ;;
esac
