# The table of scale.sh as a picture. A line each: servers, clients, pairs a second of several groups, of one.
function x(servers) { return 70 + 520 * servers / count[NR] }
function y(pairs) { return 300 - 250 * pairs / top }
function text(at_x, at_y, anchor, colour, words) {
  printf "<text x=\"%.0f\" y=\"%.0f\" text-anchor=\"%s\" fill=\"%s\">%s</text>\n", at_x, at_y, anchor, colour, words
}
function curve(pairs, colour, name,   i, points) {
  for (i = 1; i <= NR; ++i) {
    points = points sprintf(" %.1f,%.1f", x(count[i]), y(pairs[i]))
    printf "<circle cx=\"%.1f\" cy=\"%.1f\" r=\"3.5\" fill=\"%s\"/>\n", x(count[i]), y(pairs[i]), colour
  }
  printf "<polyline points=\"%s\" fill=\"none\" stroke=\"%s\" stroke-width=\"2\"/>\n", substr(points, 2), colour
  text(x(count[NR]) - 12, y(pairs[NR]) - 10, "end", colour, sprintf("%s: %.0f,000", name, pairs[NR] / 1000))
}

{ count[NR] = $1; several[NR] = $3; one[NR] = $4; if ($3 > most) most = $3; if ($4 > most) most = $4 }

END {
  for (step = 10000; most / step > 6; step *= (substr(step, 1, 1) == 2 ? 2.5 : 2)) {}
  top = step * (int(most / step) + 1)
  print "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 620 350\" font-family=\"sans-serif\" font-size=\"13\">"
  print "<rect width=\"620\" height=\"350\" fill=\"#fff\"/>"
  text(12, 22, "start", "#222", "Simulated acquire-release pairs per second, with one core and ten clients per server")
  for (pairs = 0; pairs <= top; pairs += step) {
    printf "<path d=\"M70 %.1fH590\" stroke=\"#ddd\"/>\n", y(pairs)
    text(62, y(pairs) + 4, "end", "#555", pairs == 0 ? 0 : pairs / 1000 ",000")
  }
  for (i = 1; i <= NR; ++i) {
    if (i > 1 && x(count[i]) - labelled < 20) continue
    labelled = x(count[i])
    text(labelled, 318, "middle", "#555", count[i])
  }
  text(330, 340, "middle", "#555", "servers")
  curve(one, "#b45309", "one group of three, same clients")
  curve(several, "#1d4ed8", "one group per server")
  print "</svg>"
}
