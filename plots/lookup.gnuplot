# What does a lookup cost as the cluster grows? A panel for each algorithm, with all others in grey.
high = 720
load plots . "/style.gnuplot"
names = names_in("balance.csv")
k = words(names)
columns = k < 5 ? k : 5
set logscale xy
set autoscale xfix
set tics font ",10"
unset key
set label 1 "From key to node: time of one lookup" at screen 0.5, 0.97 center textcolor rgb ink
set label 2 "nodes" at screen 0.5, 0.025 center textcolor rgb ink
set label 3 "ns" at screen 0.015, 0.5 center rotate by 90 textcolor rgb ink
set multiplot layout (k + columns - 1) / columns, columns margins 0.08, 0.97, 0.09, 0.89 spacing 0.03, 0.095
do for [i = 1:k] {
    set title word(names, i) offset 0, -0.7
    set format y ((i - 1) % columns == 0 ? "%g" : "")
    plot for [j = 1:k] only(word(names, j), "balance.csv") using "nodes":"key_ns" with lines linecolor rgb faint, \
         only(word(names, i), "balance.csv") using "nodes":"key_ns" \
            with linespoints linewidth 2 linecolor rgb color(1) pointtype mark(1) pointsize 0.7
    unset label
}
unset multiplot
