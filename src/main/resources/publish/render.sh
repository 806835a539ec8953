#!/bin/sh
# Renders CARREL_ENTRY into result/, where .entry names the first page: render.sh quarto | quarto-shiny | notebook
set -eu
result=$TMPDIR/result
name=${CARREL_ENTRY##*/}

case $1 in
notebook)
    python3 -m nbconvert --execute --ExecutePreprocessor.kernel_name=python3 --to html --output-dir "$result" "./$CARREL_ENTRY"
    ;;
quarto)
    # only a project has a directory for its output
    [ -e _quarto.yml ] || [ -e _quarto.yaml ] || printf 'project:\n  render: ["%s"]\n' "$CARREL_ENTRY" >_quarto.yml
    quarto render --output-dir _carrel
    cp -R _carrel/. "$result"
    ;;
quarto-shiny)
    quarto render "./$CARREL_ENTRY"
    cp -Rp . "$result"
    echo "$CARREL_ENTRY" >"$result/.entry"
    exit
    ;;
esac

cd "$result"
for first in index.html "${CARREL_ENTRY%.*}.html" "${name%.*}".* *.html *.pdf; do
    [ ! -f "$first" ] || { echo "$first" >.entry; exit; }
done
echo "ERROR: rendering did not produce a page"
exit 1
