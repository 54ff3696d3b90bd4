requirepass: "\0abc"
bus-key: "0123456789abcdef\0"
