# The part of `tutorial` that concerns a course: mirrors of conda-forge and CRAN, and a student's work.
# The caller loads system.sh and outside.sh first.
# shellcheck shell=sh disable=SC2154  # those files set the variables

# shellcheck disable=SC2034  # used by the caller
repository=file:///srv/cran

make_conda_mirror() {
    lock=src/main/resources/server/workbench/conda-$(uname -m).txt
    sed -nE 's/^[0-9a-f]+  (.+)-([^-]+)-([^-]+)\.(conda|tar\.bz2)$/\1=\2=\3/p' "$lock" >"$work/specs.txt"
    CONDA_PKGS_DIRS=$place/conda-packages micromamba create --yes --download-only --override-channels \
        --channel=conda-forge --prefix="$work/unused" --file="$work/specs.txt" || return 1
    python3 src/test/package/conda-channel.py "$lock" "$place/conda-packages" "$system/srv/conda/conda-forge" || return 1
    echo 'channel_alias: file:///srv/conda' >"$system/root/.condarc"
    cp "${MICROMAMBA:-$(command -v micromamba)}" "$system/usr/bin/micromamba"
}

# The repository has the package `answer`, with C code.
make_r_repository() { # directory
    mkdir -p "$1/src/contrib" "$work/answer/src" "$work/answer/R"
    printf 'Package: answer\nVersion: 1.0\nLicense: MIT\n' | tee "$1/src/contrib/PACKAGES" >"$work/answer/DESCRIPTION"
    printf 'useDynLib(answer)\nexport(answer)\n' >"$work/answer/NAMESPACE"
    echo 'answer <- function() .C("compute", 0L)[[1]]' >"$work/answer/R/answer.R"
    echo 'void compute(int *result) { *result = 42; }' >"$work/answer/src/compute.c"
    tar -czf "$1/src/contrib/answer_1.0.tar.gz" -C "$work" answer && chmod -R a+rX "$1"
}

run_cell() { # user kernel code
    in_network /usr/bin/python3 "$PWD/src/test/package/notebook-cell.py" "$(cat "$work/app.url")" "$work/$1.cookies" \
        "$authority" "$2" "$3"
}
work_as_student() { # user
    it "$1 opens JupyterLab" opens_app "$1" jupyter JupyterLab
    it 'Python has the packages of a course' says 'sum 42' run_cell "$1" python3 \
        'import ipywidgets, matplotlib, nbgitpuller, pandas, scipy; print("sum", pandas.Series([40, 2]).sum())'
    it 'R has its recommended packages' says 'rows 506' run_cell "$1" ir 'cat("rows", nrow(MASS::Boston))'
    it 'R installs a package with C code' says 'answer 42' run_cell "$1" ir \
        'install.packages("answer"); cat("answer", answer::answer())'
    it 'R renders R Markdown' says 'rendered TRUE' run_cell "$1" ir \
        'writeLines("# Homework", "a.Rmd"); cat("rendered", file.exists(rmarkdown::render("a.Rmd", quiet = TRUE)))'
    it 'the session knows its user, and has Git' says 'git version' run_cell "$1" python3 '!id -un && git --version'
}
