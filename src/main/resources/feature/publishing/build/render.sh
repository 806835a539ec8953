#!/bin/sh
# Renders CARREL_ENTRY into result/, where .entry names the first page: render.sh KIND [in-place]
# With `in-place`, a Shiny document stays in the working directory.
set -eu
# Colors would hide the error lines from Diagnosis.
export NO_COLOR=1
result=$TMPDIR/result
name=${CARREL_ENTRY##*/}

case $1 in
rmarkdown)
    exec Rscript "${0%/*}/render.R"
    ;;
notebook)
    case $CARREL_HIDDEN_INPUT in
    NONE) set -- ;;
    TAGGED) set -- --TagRemovePreprocessor.enabled=True --TagRemovePreprocessor.remove_input_tags=hide_input ;;
    *) set -- --no-input ;;
    esac
    python3 -m nbconvert "$@" --execute --ExecutePreprocessor.kernel_name=python3 --to html --output-dir "$result" "./$CARREL_ENTRY"
    ;;
r-script | python-script)
    export CARREL_OUTPUT_DIR="$result"
    if [ "$1" = r-script ]; then Rscript "./$CARREL_ENTRY"; else python3 -u "./$CARREL_ENTRY"; fi
    [ -f "$result/index.html" ] || perl "${0%/*}/index.pl"
    ;;
quarto)
    # Only a project has an output directory.
    [ -e _quarto.yml ] || [ -e _quarto.yaml ] || printf 'project:\n  render: ["%s"]\n' "$CARREL_ENTRY" >_quarto.yml
    quarto render --output-dir _carrel
    cp -R _carrel/. "$result"
    ;;
quarto-shiny | quarto-python-shiny)
    quarto render "./$CARREL_ENTRY"
    [ "${2:-}" = in-place ] || cp -Rp . "$result"
    # For Python, Quarto generates an ordinary Shiny app beside the document.
    if [ "$1" = quarto-shiny ]; then echo "$CARREL_ENTRY"; else echo "${CARREL_ENTRY%"$name"}app.py"; fi >"$result/.entry"
    exit
    ;;
esac

cd "$result"
for first in index.html "${CARREL_ENTRY%.*}.html" "${name%.*}".* *.html *.pdf; do
    [ ! -f "$first" ] || { echo "$first" >.entry; exit; }
done
echo "ERROR: rendering did not produce a page"
exit 1
