requirepass: "two\nlines"
bus-key: "a\tb"
